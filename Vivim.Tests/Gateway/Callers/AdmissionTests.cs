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
    public async Task A_new_admission_replaces_the_rights_and_a_revocation_ends_them()
    {
        await Operator.AdmitAsync(Code, View, Hour);
        await client.Operate(browser).ShowAsync();
        await Operator.AdmitAsync(Code, [V1.OperatorRight.Moderate], Hour);
        await AssertRefusedAsync("NOT_AN_OPERATOR", client.Operate(browser).ShowAsync());

        await Operator.AdmitAsync(Code, View, Hour);
        await Operator.RevokeAsync(Code);
        await AssertRefusedAsync("NOT_AN_OPERATOR", client.Operate(browser).ShowAsync());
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
}
