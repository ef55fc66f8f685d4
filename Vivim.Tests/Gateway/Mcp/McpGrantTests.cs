using System.Net;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Gateway.Mcp;

[Collection(McpCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed class McpGrantTests(McpNode node)
{
    [Fact]
    public async Task A_grant_only_reads_by_default_and_its_device_can_sign_nothing()
    {
        var alice = await node.Register();
        var client = await alice.Grant();

        var tools = (await client.Send("tools/list")).Result["tools"]!.AsArray();

        Assert.All(tools, tool => Assert.True((bool)tool!["annotations"]!["readOnlyHint"]!));
        Assert.StartsWith("TOOL_FORBIDDEN", await client.Fail("create_post", new { text = "x" }));
        var device = Assert.Single((await node.Client.GetIdentityAsync(alice.Person.Did)).Devices);
        Assert.Equal([DevicePermission.Token], device.Permissions);
        Assert.Equal(device.Key, Assert.Single(await alice.Grants.ListAsync()).Device);
    }

    [Fact]
    public async Task Requests_without_the_right_token_origin_size_or_form_are_refused_with_a_reason()
    {
        var client = await (await node.Register()).Grant();
        var forged = client.Token[..^1] + (client.Token[^1] == '0' ? '1' : '0');
        Assert.NotNull((await client.Send("tools/list")).Result);

        AssertRefused(await (client with { Token = "" }).Send("tools/list"), 401, "TOKEN_MISSING");
        AssertRefused(await (client with { Token = forged }).Send("tools/list"), 401, "GRANT_INVALID");
        AssertRefused(
            await client.Send("tools/list", null, request => request.Headers.Add("Origin", "https://evil.example")),
            403,
            "ORIGIN_REFUSED");
        AssertRefused(
            await client.Send("tools/list", null, request => request.Headers.Host = "evil.example"),
            403,
            "HOST_REFUSED");
        AssertRefused(
            await client.Send("tools/list", null, request => request.Method = HttpMethod.Get), 405, "METHOD_UNKNOWN");
        AssertRefused(
            await client.Post("{}", request => request.Content = new StringContent("{}")), 415, "REQUEST_MALFORMED");
        AssertRefused(
            await client.Post(new string(' ', 3 << 20), request => request.Headers.ExpectContinue = true),
            413,
            "MESSAGE_TOO_LARGE");
        string[] bodies =
        [
            "", "{", """{"jsonrpc":"2.0","id":1,"id":2,"method":"ping"}""", """{"jsonrpc":"2.0","id":1,"method":"\ud800"}""",
            """{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"capabilities":5}}""",
        ];
        foreach (var body in bodies) AssertRefused(await client.Post(body), 400, "REQUEST_MALFORMED");
        AssertRefused(await client.Send("tools/call", new { name = "search", arguments = 5 }), 200, "INVALID_ARGUMENT");
    }

    [Fact]
    public async Task A_revocation_ends_the_token_the_key_and_what_waits_but_not_the_attribution()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Autonomous);
        var post = $"{(await client.Call("create_post", new { text = "early" }))["result"]!["post"]}";
        var waiting = (long)(await client.Call("delete_post", new { post }))["decision"]!;
        var grant = Assert.Single(await alice.Grants.ListAsync());
        await bob.Grants.RevokeAsync(grant.Id).AssertRefused("GRANT_UNKNOWN");
        await alice.Grant().AssertRefused("GRANT_EXISTS");

        await alice.Grants.RevokeAsync(grant.Id);

        AssertRefused(await client.Send("tools/list"), 401, "GRANT_REVOKED");
        Assert.Equal(DecisionState.Denied, (await alice.Grants.GetDecisionAsync(waiting)).Decision.State);
        Assert.Null(await node.Runtime.Store.Read(tables => tables.Keys.Find(grant.Id), default));

        // The next grant removes the device that is left.
        await alice.Grant();
        Assert.NotEqual(grant.Device, Assert.Single((await node.Client.GetIdentityAsync(alice.Person.Did)).Devices).Key);
        Assert.Equal("agent", Assert.Single(await alice.ListPosts()).Through);
        await node.Agents.AssertAuditPasses();
    }

    [Fact]
    public async Task A_token_ends_with_its_time_and_with_its_device()
    {
        var alice = await node.Register();
        var brief = await alice.Grant(new CreateGrantRequest { Name = "brief", LifetimeMs = 1_000 });
        await AwaitRefusal(brief, "GRANT_EXPIRED");

        var client = await alice.Grant(AutonomyLevel.Manual);
        var waiting = (long)(await client.Call("create_content", new { text = "needs no signature" }))["decision"]!;
        await alice.Person.RemoveDeviceAsync(Did.Parse((await alice.Grants.ListAsync())[0].Device).Key);
        await AwaitRefusal(client, "GRANT_REVOKED");

        Assert.Equal(
            [GrantState.NoDevice, GrantState.Expired], (await alice.Grants.ListAsync()).Select(grant => grant.State));
        await alice.Approve(waiting);
        await Eventually.Async(
            async () => (await alice.Grants.GetDecisionAsync(waiting)).Decision.State == DecisionState.Failed);

        // The name is free again, and an operator can end the new grant.
        var renewed = await alice.Grant();
        await node.Agents.StopAgentAsync(new() { Name = (await alice.Grants.ListAsync())[0].Id });
        AssertRefused(await renewed.Send("tools/list"), 401, "GRANT_REVOKED");
    }

    [Fact]
    public async Task A_grant_bounds_its_calls_and_its_acts()
    {
        var alice = await node.Register();
        var client = await alice.Grant(
            new CreateGrantRequest { Tools = { "create_post" }, CallsPerMinute = 4, ActsPerHour = 1 });

        // Two of these fall into the same hour, even if one ends now.
        var answers = await Task.WhenAll(
            "abc".Select(text => client.Send("tools/call", new { name = "create_post", arguments = new { text } })));

        Assert.Contains(answers, answer => $"{answer.Result}".Contains("GRANT_LIMITED", StringComparison.Ordinal));
        Assert.StartsWith("TOOL_FORBIDDEN", await client.Fail("follow", new { did = alice.Did }));
        AssertRefused(await client.Send("tools/list"), 429, "RATE_LIMITED");
    }

    [Fact]
    public async Task Only_the_signing_key_makes_a_working_grant_and_no_device_gains_a_permission_by_one()
    {
        var alice = await node.Register();
        var phone = await AddDevice(alice, Device.MessagesPurpose);
        var agent = await AddDevice(alice, Device.AgentPurpose);

        var created = await new Vivim.Protocol.V1.Grants.GrantsClient(node.Gateway.Channel)
            .CreateGrantAsync(new() { Name = "sneaky" }, node.Gateway.By(phone));

        AssertRefused(await new McpSession(new Uri(created.Url), created.Token).Send("tools/list"), 401, "GRANT_REVOKED");
        var waiting =
            (long)(await (await alice.Grant(AutonomyLevel.Manual)).Call("create_post", new { text = "x" }))["decision"]!;
        await (alice with { Key = phone }).Approve(waiting).AssertRefused("SIGNER_NOT_AUTHORIZED");
        await node.Client.Grants(agent).ListAsync().AssertRefused("SIGNER_NOT_AUTHORIZED");
        await node.Client.Grants(node.Gateway.OperatorKey).ListAsync().AssertRefused("NOT_A_PERSON");
        await alice.Grant(new CreateGrantRequest { Tools = { "label_post" } }).AssertRefused("no tool 'label_post'");
    }

    [Fact]
    public async Task A_session_belongs_to_the_grant_that_uses_it()
    {
        var (alice, bob) = await node.RegisterTwo();
        const string ping = """{"jsonrpc":"2.0","id":1,"method":"ping"}""";
        var id = $"{Guid.NewGuid():n}.sampling";
        var hers = await alice.Grant();
        var his = await bob.Grant();

        Assert.NotNull((await hers.Post(ping, request => request.Headers.Add("Mcp-Session-Id", id))).Result);
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await his.Post(ping, request => request.Headers.Add("Mcp-Session-Id", id))).Status);
        Assert.Equal(
            HttpStatusCode.NotFound,
            (await his.Post(ping, request => request.Headers.Add("Mcp-Session-Id", "other"))).Status);
    }

    private static void AssertRefused(McpAnswer answer, int status, string reason) =>
        Assert.StartsWith($"{status} {reason}: ", $"{(int)answer.Status} {answer.Error}");

    private static async Task AwaitRefusal(McpSession client, string reason)
    {
        var answer = await Eventually.ValueAsync(
            () => client.Send("tools/list"), now => now.Status != HttpStatusCode.OK, now => $"{now}");
        AssertRefused(answer, 401, reason);
    }

    private async Task<SigningKey> AddDevice(McpUser user, string purpose)
    {
        var key = SigningKey.Generate();
        var consent = KeyConsent.Sign(key, user.Person.Did, node.Runtime.ChainId);
        await user.Person.AddDeviceAsync(
            new Device(key.PublicKey, purpose, purpose, [Permission.Token], LastHeight: 0), consent);
        return key;
    }
}
