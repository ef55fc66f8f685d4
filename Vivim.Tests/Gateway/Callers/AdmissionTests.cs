using Grpc.Core;
using Vivim.Client;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>What a node lets an admitted key do.</summary>
[SystemTest(SystemPart.Node)]
public sealed class AdmissionTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly V1.OperatorRight[] View = [V1.OperatorRight.View];

    private readonly TemporaryFolder folder = new();
    private readonly SigningKey browser = SigningKey.Generate();
    private InnerGateway gateway = null!;
    private VivimClient client = null!;

    private string Code => AdmissionCode.Of(Did.OfKey(browser.PublicKey));

    private AdmissionOperator Operator => client.OperateAdmissions(gateway.OperatorKey);

    public async ValueTask InitializeAsync()
    {
        gateway = await InnerGateway.StartAsync(folder.PathOf("data"), []);
        client = VivimClient.Connect(gateway.Grpc);
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        await gateway.DisposeAsync();
        browser.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task Each_right_opens_its_own_methods_and_no_other()
    {
        string[] own = ["/vivim.v1.Admissions/GetOwnAdmission"];
        var moderating = AdmittedMethods.Rights.Keys.Where(name => name.Contains(".Moderation/", StringComparison.Ordinal)).ToList();
        var all = AdmittedMethods.Rights.Keys.Except(moderating).Concat(own).ToHashSet();
        Assert.Equal(own, await FindAllowedMethodsAsync());

        await Operator.AdmitAsync(Code, [V1.OperatorRight.Moderate], Hour);
        Assert.Equal(moderating.Concat(own).ToHashSet(), await FindAllowedMethodsAsync());

        await Operator.AdmitAsync(Code, [V1.OperatorRight.View, V1.OperatorRight.RestartWorkers], Hour);
        var withoutOversight = await FindAllowedMethodsAsync();
        string[] overseeing = ["ApproveDecision", "DenyDecision", "ResumeAgents", "StopAllAgents"];
        Assert.Equal(all.Except(overseeing.Select(name => $"/vivim.v1.Agents/{name}")).ToHashSet(), withoutOversight);

        await Operator.AdmitAsync(Code, [V1.OperatorRight.View, V1.OperatorRight.OverseeAgents], Hour);
        Assert.Equal(all.Except(["/vivim.v1.Workers/Restart"]).ToHashSet(), await FindAllowedMethodsAsync());

        await Operator.AdmitAsync(Code, View, Hour);
        Assert.Equal(["/vivim.v1.Workers/Restart"], withoutOversight.Except(await FindAllowedMethodsAsync()));

        await Operator.RevokeAsync(Code);
        Assert.Equal(own, await FindAllowedMethodsAsync());
        await AssertRefusedAsync("ADMISSION_UNKNOWN", Operator.RevokeAsync(Code));
        await AssertRefusedAsync("INVALID_ARGUMENT", Operator.AdmitAsync(Code[1..], View, Hour));
        await AssertRefusedAsync("INVALID_ARGUMENT", Operator.AdmitAsync(Code, [], Hour));
        await AssertRefusedAsync("INVALID_ARGUMENT", Operator.AdmitAsync(Code, [(V1.OperatorRight)99], Hour));
        await AssertRefusedAsync("INVALID_ARGUMENT", Operator.AdmitAsync(Code, View, TimeSpan.FromDays(91)));
        await AssertRefusedAsync("INVALID_ARGUMENT", Operator.AdmitAsync(Code, View, Hour, name: "a\0b"));
    }

    [Fact]
    public async Task An_admission_outlasts_a_restart_and_its_revocation_ends_an_open_stream()
    {
        var admission = await Operator.AdmitAsync(Code, View, Hour, "Ann's laptop");
        client.Dispose();
        await gateway.DisposeAsync();
        await InitializeAsync();
        Assert.Equal([admission], await Operator.ListAsync());

        using var watch = new V1.Supervision.SupervisionClient(gateway.Channel)
            .Watch(new() { Last = 1 }, gateway.By(browser), DateTime.UtcNow.AddMinutes(1));
        Assert.True(await watch.ResponseStream.MoveNext());
        await Operator.RevokeAsync(Code);

        var end = await Assert.ThrowsAsync<RpcException>(async () => await watch.ResponseStream.ReadAllAsync().CountAsync());
        Assert.Equal(StatusCode.Cancelled, end.StatusCode);
    }

    private static async Task AssertRefusedAsync(string reason, Task call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<VivimException>(() => call)).Reason);

    /// <summary>Sends every method a request that cannot be decoded, so a call that passes the gate does nothing.</summary>
    private async Task<HashSet<string>> FindAllowedMethodsAsync()
    {
        var bytes = Marshallers.Create<byte[]>(message => message, message => message);
        var names = gateway.Endpoints.Select(PublicMethods.NameOf).OfType<string>().Where(name => name.StartsWith('/'));
        HashSet<string> allowed = [];
        foreach (var name in names.Except(PublicMethods.All))
        {
            var parts = name.Split('/');
            var method = new Method<byte[], byte[]>(MethodType.Unary, parts[1], parts[2], bytes, bytes);
            using var call = gateway.Channel.CreateCallInvoker().AsyncUnaryCall(method, null, new(gateway.By(browser)), [0]);
            var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
            if (refusal.StatusCode != StatusCode.PermissionDenied) allowed.Add(name);
        }

        return allowed;
    }
}
