using System.Net;
using System.Text.Json;
using Grpc.Core;
using Grpc.Net.Client;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>Administration of a real node: by its operators, and by nobody else.</summary>
[SystemTest(SystemPart.Node)]
public sealed class ClusterTests(AdministeredNode fixture) : IClassFixture<AdministeredNode>
{
    [Fact]
    public async Task No_method_lets_anybody_administer_without_an_operators_valid_token()
    {
        using var stranger = SigningKey.Generate();
        var refusals = new (StatusCode Code, string Reason, string? Authorization)[]
        {
            (StatusCode.Unauthenticated, "TOKEN_MISSING", null),
            (StatusCode.Unauthenticated, "TOKEN_MALFORMED", "Bearer x"),
            (StatusCode.Unauthenticated, "TOKEN_WRONG_CHAIN", $"Bearer {fixture.TokenOf(fixture.Own, chainId: "another")}"),
            (StatusCode.Unauthenticated, "TOKEN_BAD_SIGNATURE",
                $"Bearer {(CallerToken.Parse(fixture.TokenOf(stranger)) with { Caller = Did.OfKey(fixture.Own.PublicKey) }).ToText()}"),
            (StatusCode.Unauthenticated, "TOKEN_NOT_YET_VALID", $"Bearer {fixture.TokenOf(fixture.Own, TimeSpan.FromHours(-1))}"),
            (StatusCode.Unauthenticated, "TOKEN_EXPIRED", $"Bearer {fixture.TokenOf(fixture.Own, TimeSpan.FromMinutes(2))}"),
            (StatusCode.Unauthenticated, "TOKEN_WRONG_NODE", $"Bearer {fixture.TokenOf(fixture.Own, node: "node.of.another.operator")}"),
            (StatusCode.PermissionDenied, "NOT_AN_OPERATOR", $"Bearer {fixture.TokenOf(stranger)}"),
        };
        foreach (var method in V1.ClusterReflection.Descriptor.Services.Single().Methods)
        {
            foreach (var (code, reason, authorization) in refusals)
                await SeenRefusal.IsAsync(code, reason, () => CallAsync(fixture.Node.Channel, method.Name, authorization));
        }

        Assert.True(await fixture.Node.IsReadyAsync());
    }

    [Fact]
    public async Task The_JSON_form_needs_a_token_too()
    {
        using var http = new HttpClient { BaseAddress = fixture.Node.Http };
        var uri = new Uri("v1/cluster", UriKind.Relative);
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync(uri)).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", fixture.TokenOf(fixture.Named));
        Assert.Contains("MEMBER_STATUS_UP", await http.GetStringAsync(uri), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operator_is_heard_while_others_at_the_same_address_are_refused()
    {
        var channel = fixture.Node.Channel;
        var refusals = Task.WhenAll(Enumerable.Range(0, 100).Select(_ => SeenRefusal.OfAsync(() => CallAsync(channel, "Show", null))));
        for (var i = 0; i < 20; i++) await CallAsync(channel, "Show", $"Bearer {fixture.TokenOf(fixture.Named)}");
        Assert.All(await refusals, refusal => Assert.Equal((StatusCode.Unauthenticated, "TOKEN_MISSING"), (refusal.Code, refusal.Reason)));
        await CallAsync(channel, "Show", $"Bearer {fixture.TokenOf(fixture.Named)}");
    }

    [Fact]
    public async Task The_members_are_shown_in_the_form_that_operators_know()
    {
        const string address = "akka.lone://vivim@localhost:0";
        Assert.Equal("local\n", await fixture.DoAsync("cluster", "leader"));
        var member = (await fixture.DoJsonAsync("cluster", "show")).GetProperty("members")[0];
        Assert.Equal((address, "up", false, true), (member.GetProperty("address").GetString(), member.GetProperty("status")
            .GetString(), member.GetProperty("unreachable").GetBoolean(), member.GetProperty("isSelf").GetBoolean()));
        Assert.Equal(
            $"{address} | [host-local,node] | up |  | {member.GetProperty("appVersion").GetString()}\nCount: 1 node\n",
            await fixture.DoAsync("cluster", "show"));

        var status = await fixture.DoJsonAsync("cluster", "status");
        Assert.Equal(
            ("local", 1, 0),
            (status.GetProperty("leader").GetString(), status.GetProperty("members").GetInt32(),
                status.GetProperty("unreachable").GetArrayLength()));
        Assert.InRange(status.GetProperty("upTimeSeconds").GetDouble(), 0.1, 1_000);
        Assert.Equal("Count: 0 nodes\n", await fixture.DoAsync("cluster", "down-unreachable"));
    }

    [Fact]
    public async Task The_nodes_are_listed_with_the_validators_that_run_there()
    {
        var validators = (await fixture.Node.Client.ListValidatorsAsync()).Validators.Select(v => v.Validator).Order(StringComparer.Ordinal)
            .ToList();
        await Eventually.Async(async () =>
            (await fixture.DoJsonAsync("nodes", "list")).GetProperty("nodes")[0].GetProperty("validators")
                .GetArrayLength() == validators.Count);
        var node = (await fixture.DoJsonAsync("nodes", "list")).GetProperty("nodes")[0];
        Assert.Equal(validators, node.GetProperty("validators").EnumerateArray().Select(v => v.GetString()!).ToList());
        Assert.InRange(node.GetProperty("height").GetUInt64(), 0UL, (await fixture.Node.Client.GetStatusAsync()).Height);
        Assert.All(validators, validator => Assert.Contains(validator, fixture.DoAsync("nodes", "list").Result, StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_cannot_be_done_is_refused_with_a_reason_that_helps()
    {
        var operation = fixture.Node.Client.Operate(fixture.Named);
        var self = (await operation.GetStatusAsync()).Self;
        var unknown = await Assert.ThrowsAsync<VivimException>(() => operation.LeaveAsync("akka.tcp://vivim@nowhere:1"));
        Assert.Equal("MEMBER_UNKNOWN", unknown.Reason);
        Assert.EndsWith("there are: local", unknown.Message, StringComparison.Ordinal);
        Assert.Equal("MEMBER_UNKNOWN", (await Assert.ThrowsAsync<VivimException>(() => operation.DownAsync(""))).Reason);
        foreach (var node in (string[])[self.Name, self.Address])
            Assert.Equal("MEMBER_IS_UP", (await Assert.ThrowsAsync<VivimException>(() => operation.DownAsync(node))).Reason);
        Assert.Empty((await operation.DownUnreachableAsync()).Members);
        Assert.True(await fixture.Node.IsReadyAsync());
    }

    [Theory]
    [InlineData("cluster leave nosuch")]
    [InlineData("cluster down nosuch")]
    [InlineData("log tail --node-name nosuch")]
    [InlineData("supervision watch --node-name nosuch")]
    public async Task An_unknown_node_is_an_error_that_lists_the_known_nodes(string command)
    {
        var (code, output, error) = await fixture.RunAsync([.. command.Split(' '), "--key", fixture.OwnKeyFile]);
        Assert.Equal((1, ""), (code, output));
        Assert.EndsWith("There is no such member; there are: local.\n", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Somebodys_key_does_not_administer_and_without_any_the_user_is_told_where_the_operators_is()
    {
        await fixture.RunAsync("key", "new", "somebody");
        var (exitCode, output, error) = await fixture.RunAsync("cluster", "show", "--key", "somebody", "--json");
        Assert.Equal(
            (1, "", "NOT_AN_OPERATOR"),
            (exitCode, output, JsonElement.Parse(error).GetProperty("error").GetProperty("reason").GetString()));

        (exitCode, _, error) = await fixture.RunAsync("nodes", "list");
        Assert.Equal(1, exitCode);
        Assert.Contains("keys/operator.key", error, StringComparison.Ordinal);
    }

    /// <summary>Calls a method of the service with an empty request.</summary>
    private static async Task CallAsync(GrpcChannel channel, string name, string? authorization)
    {
        var bytes = Marshallers.Create(static (byte[] message) => message, static message => message);
        var method =
            new Method<byte[], byte[]>(MethodType.Unary, V1.ClusterReflection.Descriptor.Services.Single().FullName, name, bytes, bytes);
        var headers = new Metadata();
        if (authorization is not null) headers.Add("authorization", authorization);
        using var call = channel.CreateCallInvoker().AsyncUnaryCall(method, null, new CallOptions(headers), []);
        await call;
    }
}
