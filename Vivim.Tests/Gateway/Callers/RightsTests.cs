using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Grpc.Core;
using Microsoft.AspNetCore.Routing;
using Vivim.Client;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using Vivim.Tests.Gateway.Mcp;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>Tries every method, route and tool as each kind of caller.</summary>
[SystemTest(SystemPart.Node)]
public sealed partial class RightsTests : IAsyncLifetime
{
    private static readonly string[] ReadingTools =
    [
        "read_feed", "read_thread", "read_notifications", "read_profile", "read_graph", "search", "explain_post",
        "read_decision", "summarize",
    ];

    private static readonly string[] Acts = [.. McpUser.AllActs, "send_message", "create_circle", "manage_circle"];

    private readonly TemporaryFolder folder = new();
    private InnerGateway gateway = null!;
    private VivimClient client = null!;
    private McpUser ann = null!;

    public async ValueTask InitializeAsync()
    {
        gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"), [], ("genesis.block-interval", "250ms"), ("limits.calls-per-second", "100000"));
        client = VivimClient.Connect(gateway.Grpc);
        ann = await McpUser.Register(client);
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task Each_method_and_route_lets_in_exactly_the_callers_of_its_row()
    {
        var expected = new ExpectedRights().Callers;
        var endpoints = gateway.Endpoints.Where(endpoint => CallRights.NameOf(endpoint) is not null).ToList();
        var names = endpoints.Select(CallRights.NameOf).Distinct().Order().ToList();
        Assert.Equal(expected.Keys.Order(), names);
        Assert.Equal(CallRights.All.Keys.Order(), names);
        var callers = await CreateCallersAsync();
        Assert.Equal(ExpectedRights.Everybody.Order(), callers.Keys.Order());

        List<string> faults = [];
        foreach (var (kind, authorization) in callers)
        {
            foreach (var endpoint in endpoints)
            {
                var isAllowed = expected[CallRights.NameOf(endpoint)!].Contains(kind);

                // A stream that is let in may send nothing for minutes. A refusal always comes.
                using var patience = new CancellationTokenSource(isAllowed ? TimeSpan.FromMilliseconds(500) : TimeSpan.FromSeconds(30));
                if (await IsLetInAsync(endpoint, authorization, patience.Token) == isAllowed) continue;
                faults.Add($"{endpoint.RoutePattern.RawText} {(isAllowed ? "refuses" : "lets in")} the {kind}");
            }
        }

        Assert.Equal("", string.Join('\n', faults));
    }

    [Fact]
    public async Task A_grant_has_the_tools_that_read_and_only_the_act_that_it_names()
    {
        foreach (var act in Acts)
        {
            var session = await ann.Grant(new V1.CreateGrantRequest { Name = act, Tools = { act } });
            var listed = (await session.Send("tools/list")).Result["tools"]!.AsArray().Select(tool => $"{tool!["name"]}");
            Assert.Equal(ReadingTools.Append(act).Order(), listed.Order());
            foreach (var other in Acts.Except([act])) Assert.StartsWith("TOOL_FORBIDDEN", await session.Fail(other));
        }
    }

    [Fact]
    public async Task Another_person_neither_reads_nor_changes_what_is_Anns_by_its_id()
    {
        var bob = await McpUser.Register(client);
        var content = new V1.Content.ContentClient(gateway.Channel);
        var ai = new V1.Ai.AiClient(gateway.Channel);
        var asAnn = gateway.By(ann.Key);
        var asBob = gateway.By(bob.Key);
        var upload = await content.CreateUploadSessionAsync(new() { Size = 5 }, asAnn);
        var session = new V1.UploadSessionRequest { SessionId = upload.SessionId };
        var note = await ai.RememberAsync(new() { Text = "I take insulin" }, asAnn);
        var grant = await ann.Grant(V1.AutonomyLevel.Manual);
        var decision = (long)(await grant.Call("create_post", new { text = "a draft" }))["decision"]!;

        await Assert.ThrowsAsync<RpcException>(() => content.GetUploadSessionAsync(session, asBob).ResponseAsync);
        await Assert.ThrowsAsync<RpcException>(() => content.CompleteUploadAsync(session, asBob).ResponseAsync);
        await Assert.ThrowsAsync<RpcException>(() => content.ListPinsAsync(new() { AllOwners = true }, asBob).ResponseAsync);
        await Record.ExceptionAsync(() => content.AbortUploadAsync(session, asBob).ResponseAsync);
        await Record.ExceptionAsync(() => ai.ForgetAsync(new() { Id = note.Id }, asBob).ResponseAsync);
        await Assert.ThrowsAsync<VivimException>(() => bob.Grants.GetDecisionAsync(decision));
        await Assert.ThrowsAsync<VivimException>(() => bob.Grants.DenyAsync(decision));
        await Assert.ThrowsAsync<VivimException>(async () => await bob.Grants.RevokeAsync((await ann.Grants.ListAsync())[0].Id));
        Assert.StartsWith("DECISION_UNKNOWN", await (await bob.Grant()).Fail("read_decision", new { decision }));
        Assert.Empty((await ai.RecallAsync(new(), asBob)).Notes);

        Assert.Single((await ai.RecallAsync(new(), asAnn)).Notes);
        Assert.Equal(5UL, (await content.GetUploadSessionAsync(session, asAnn)).Size);
        Assert.Equal("awaiting-approval", $"{(await grant.Call("read_decision", new { decision }))["status"]}");
    }

    [GeneratedRegex("{[^}]*}", RegexOptions.None, 10_000)]
    private static partial Regex Parameter();

    /// <summary>Returns the authorization header of each kind of caller.</summary>
    private async Task<Dictionary<string, string?>> CreateCallersAsync()
    {
        Dictionary<string, SigningKey> keys = new()
        {
            ["signing key"] = ann.Key,
            ["unregistered key"] = SigningKey.Generate(),
            ["revoked key"] = await AddDeviceAsync(Device.MessagesPurpose, Permission.Token),
            ["device without tokens"] = await AddDeviceAsync(Device.MessagesPurpose, Permission.Post),
            ["device for messages"] = await AddDeviceAsync(Device.MessagesPurpose, Permission.Token),
            ["AI's device"] = await AddDeviceAsync(Device.AgentPurpose, Permission.Token),
            ["AI's device for messages"] = await AddDeviceAsync(Device.AgentMessagesPurpose, Permission.Token),
            [ExpectedRights.Operator] = gateway.OperatorKey,
        };
        await ann.Person.RemoveDeviceAsync(keys["revoked key"].PublicKey);
        foreach (var permission in Enum.GetValues<Permission>())
        {
            keys[$"device with {permission}"] = await AddDeviceAsync("device", Permission.Token, permission);
        }

        foreach (var right in Enum.GetValues<V1.OperatorRight>().Skip(1))
        {
            var browser = SigningKey.Generate();
            var code = AdmissionCode.Of(Did.OfKey(browser.PublicKey));
            await client.OperateAdmissions(gateway.OperatorKey).AdmitAsync(code, [right], TimeSpan.FromHours(1));
            keys[$"admitted to {right}"] = browser;
        }

        var callers = keys.ToDictionary(key => key.Key, string? (key) => gateway.By(key.Value)[0].Value);
        callers[ExpectedRights.Visitor] = null;
        callers[ExpectedRights.Grant] = $"Bearer {(await ann.Grant(V1.AutonomyLevel.Autonomous)).Token}";
        return callers;
    }

    private async Task<SigningKey> AddDeviceAsync(string purpose, params Permission[] permissions)
    {
        var key = SigningKey.Generate();
        var chainId = (await client.GetStatusAsync()).ChainId;
        var device = new Device(key.PublicKey, "device", purpose, [.. permissions.Distinct().Order()], LastHeight: 0);
        await ann.Person.AddDeviceAsync(device, KeyConsent.Sign(key, ann.Person.Did, chainId));
        return key;
    }

    /// <summary>Sends a body that cannot be decoded, so a call that passes the gate does nothing.</summary>
    private async Task<bool> IsLetInAsync(RouteEndpoint endpoint, string? authorization, CancellationToken patience)
    {
        var method = new HttpMethod(endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods[0] ?? "POST");
        var path = Parameter().Replace(endpoint.RoutePattern.RawText!, "1");
        using var request = new HttpRequestMessage(method, new Uri(gateway.Grpc, path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (authorization is not null) request.Headers.Add("authorization", authorization);
        if (path == CallRights.NameOf(endpoint))
        {
            request.Content = new ByteArrayContent([0, 0, 0, 0, 1, 0]) { Headers = { ContentType = new("application/grpc") } };
        }
        else if (method != HttpMethod.Get)
        {
            request.Content = new StringContent("{", Encoding.UTF8, "application/json");
        }

        var sending = gateway.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, patience);
        await ((Task)sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (sending.IsCanceled) return true;
        using var answer = await sending;
        var status = answer.Headers.TryGetValues("grpc-status", out var values) ? Enum.Parse<StatusCode>(values.Single()) : default;
        Assert.False(answer.StatusCode == HttpStatusCode.TooManyRequests || status == StatusCode.ResourceExhausted, path);
        return answer.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            && status is not (StatusCode.Unauthenticated or StatusCode.PermissionDenied);
    }
}
