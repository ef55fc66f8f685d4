using System.Text;
using System.Text.Json;
using Grpc.Core;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Gateway.Errors;
using Vivim.Protocol.Errors;
using Vivim.Tests.Gateway.Rpc;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Errors;

/// <summary>Provokes the errors that belong to no single feature.</summary>
[SystemTest(SystemPart.Node)]
public sealed class ProvokedErrorsTests(AdministeredNode fixture) : IClassFixture<AdministeredNode>
{
    /// <summary>The node's own faults, as the exceptions that stand for them.</summary>
    private static readonly Dictionary<string, Exception> Faults = new()
    {
        ["DATA_DAMAGED"] = new SqliteException("database disk image is malformed", 11),
        ["DISK_FULL"] = new SqliteException("database or disk is full", 13),
        ["DATABASE_UNAVAILABLE"] = new AggregateException(new Npgsql.NpgsqlException("connection refused")),
        ["OUT_OF_MEMORY"] = new InsufficientMemoryException(),
        ["NOT_ANSWERED"] = new TimeoutException(),
        ["CALL_CANCELLED"] = new IOException(),
        ["INTERNAL"] = new InvalidOperationException(),
    };

    [Fact]
    public async Task A_provoked_error_has_its_reason_and_code()
    {
        foreach (var (name, provoke) in Provocations())
        {
            var seen = await provoke();
            Assert.True(seen.Reason == name && seen.Code == ErrorReason.All[name].Code, $"{name} was to be provoked, not {seen}");
        }
    }

    [Fact]
    public void A_fault_of_the_node_has_its_reason()
    {
        foreach (var (name, fault) in Faults)
        {
            var reason = ErrorReason.All[name];
            var cancellation = new CancellationToken(canceled: reason == ErrorReason.CallCancelled);
            var failure = CallFailure.Explain(fault, "a call", NullLogger.Instance, cancellation);
            Assert.Equal(reason, SeenRefusal.ReasonOf(failure));
        }
    }

    [Theory]
    [InlineData("GET", "v1/nothing", "", 404, "ROUTE_UNKNOWN", 5)]
    [InlineData("POST", "healthz", "", 405, "METHOD_UNKNOWN", 12)]
    [InlineData("POST", "v1/transactions", "{", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("POST", "v1/transactions", "{\"body\":7}", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("POST", "v1/transactions", "{\"boddy\":\"\"}", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("POST", "v1/transactions", "{\"body\":\"no base64!\"}", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("GET", "v1/blocks/many", "", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("GET", "v1/blocks/0?prove=1", "", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("GET", "v1/blocks/1?height=2", "", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("POST", "v1/facts?minHeight=9", "{\"keys\":[\"UA==\"]}", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("GET", "v1/blocks/0?Prove=true", "", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("GET", "v1/blocks/0?prove.really=true", "", 400, "REQUEST_MALFORMED", 3)]
    [InlineData("GET", "v1/followers/nobody?pageSize=1&page_token=", "", 400, "INVALID_ARGUMENT", 3)]
    public async Task An_error_that_is_made_before_any_service_has_a_reason_in_JSON(
        string method, string path, string body, int status, string reason, int code)
    {
        var (answered, error) = await AskAsync(method, path, body);

        var seen = Seen((answered, error));
        Assert.Equal((status, code, reason), (answered, (int)seen.Code, seen.Reason));
    }

    [Theory]
    [InlineData('%')]
    [InlineData('€')]
    public async Task An_error_that_quotes_much_fits_the_headers_that_a_stock_client_takes(char quoted)
    {
        using var call = new V1.Chain.ChainClient(fixture.Node.Channel).SubscribeEvents(new() { Types_ = { new string(quoted, 9_000) } });

        var failure = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(CancellationToken.None));

        var details = Convert.ToBase64String(failure.Trailers.GetValueBytes(RpcErrors.DetailsHeader)!);
        Assert.InRange(Uri.EscapeDataString(failure.Status.Detail).Length + details.Length, 1, 7_000);
    }

    [Fact]
    public async Task A_node_without_a_transport_names_the_setting_that_turns_it_on()
    {
        var (_, _, error) = await fixture.RunAsync("peers", "list", "--key", fixture.OwnKeyFile);

        Assert.StartsWith("This node has no transport, and so no peers: set peers.listen", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_answers_instead_of_running_into_its_deadline()
    {
        var (person, chain) = (Person.Generate(fixture.ChainId), new V1.Chain.ChainClient(fixture.Node.Channel));
        var afterGap = await fixture.Node.Client.SubmitAsync(person.Sign(person.Registration(nonce: 1)));

        var (_, unknown) = await AskAsync("GET", $"v1/transactions/{new string('0', 64)}?wait=true", "");
        var pending = await chain.GetTransactionAsync(
            new() { Id = afterGap.TransactionId, Wait = true }, deadline: DateTime.UtcNow.AddSeconds(12));

        Assert.Equal(("UNKNOWN", V1.TransactionState.Pending), (unknown.GetProperty("state").GetString(), pending.State));
    }

    [Theory]
    [InlineData(131_072, "REQUEST_MALFORMED")]
    [InlineData(131_073, "MESSAGE_TOO_LARGE")]
    public async Task Only_its_own_length_makes_a_message_too_large(int bytes, string reason)
    {
        var seen = await SeenRefusal.OfAsync(() => RawAsync("/vivim.v1.Chain/GetBlock", new byte[bytes]));

        Assert.Equal((reason, reason == "MESSAGE_TOO_LARGE" ? 131_072UL : (ulong?)null), (seen.Reason, seen.Metadata.Limit));
    }

    [Fact]
    public async Task A_stream_that_its_caller_breaks_off_writes_no_stack_trace()
    {
        var person = Person.Generate(fixture.ChainId);
        for (var nonce = 0UL; nonce < 20; nonce++)
        {
            using var call = new V1.Chain.ChainClient(fixture.Node.Channel).SubmitMany();
            await call.RequestStream.WriteAsync(new V1.SubmitRequest { Transaction = person.Sign(person.Registration(nonce)).ToMessage() });
            if (nonce % 2 == 0) await call.ResponseStream.MoveNext(CancellationToken.None);
        }

        // Whatever the node had to say of these calls is said before it has answered the next ones.
        for (var i = 0; i < 20; i++) await fixture.Node.Client.GetStatusAsync();
        Assert.DoesNotContain(fixture.Node.Output, line => line.Contains("Exception", StringComparison.Ordinal));
    }

    private Dictionary<string, Func<Task<SeenRefusal>>> Provocations()
    {
        var channel = fixture.Node.Channel;
        var chain = new V1.Chain.ChainClient(channel);
        var workers = new V1.Workers.WorkersClient(channel);
        var supervision = new V1.Supervision.SupervisionClient(channel);
        var cluster = new V1.Cluster.ClusterClient(channel);
        var own = Headers(fixture.TokenOf(fixture.Own));
        return new()
        {
            ["REQUEST_MALFORMED"] = () => SeenRefusal.OfAsync(() => RawAsync("/vivim.v1.Chain/GetBlock", [0xff, 0xff, 0xff])),
            ["METHOD_UNKNOWN"] = () => SeenRefusal.OfAsync(() => RawAsync("/vivim.v1.Chain/Nothing", [])),
            ["MESSAGE_TOO_LARGE"] = () => SeenRefusal.OfAsync(() => RawAsync("/vivim.v1.Chain/GetBlock", new byte[200_000])),
            ["ROUTE_UNKNOWN"] = async () => Seen(await AskAsync("GET", "v1/nothing", "")),
            ["INVALID_ARGUMENT"] = () =>
                SeenRefusal.OfAsync(async () => await chain.GetTransactionAsync(new V1.GetTransactionRequest { Id = "x" })),
            ["HEIGHT_IN_FUTURE"] = () =>
                SeenRefusal.OfAsync(async () => await chain.GetBlockAsync(new V1.GetBlockRequest { Height = ulong.MaxValue })),
            ["NODE_BEHIND"] = () => SeenRefusal.OfAsync(async () => await chain.GetStatusAsync(new() { MinHeight = ulong.MaxValue })),
            ["DID_UNKNOWN"] = async () =>
                Seen(await AskAsync("GET", $"v1/identities/{Person.Generate(fixture.ChainId).Did}/document", "")),
            ["CURSOR_IN_FUTURE"] = () =>
                SeenRefusal.OfAsync(() =>
                    chain.SubscribeEvents(new V1.SubscribeEventsRequest { From = "1000000:0" }).ResponseStream.MoveNext(
                        CancellationToken.None)),
            ["TOKEN_MISSING"] = () => SeenRefusal.OfAsync(async () => await workers.ListAsync(new V1.ListWorkersRequest())),
            ["TOKEN_MALFORMED"] = () => SeenRefusal.OfAsync(async () => await workers.ListAsync(new V1.ListWorkersRequest(), Headers("x"))),
            ["TOKEN_EXPIRED"] = () => SeenRefusal.OfAsync(async () =>
                await workers.ListAsync(new V1.ListWorkersRequest(), Headers(fixture.TokenOf(fixture.Own, TimeSpan.FromHours(1))))),
            ["NOT_AN_OPERATOR"] = async () =>
            {
                using var stranger = Vivim.Protocol.Keys.SigningKey.Generate();
                return await SeenRefusal.OfAsync(async () =>
                    await workers.ListAsync(new V1.ListWorkersRequest(), Headers(fixture.TokenOf(stranger))));
            },
            ["MEMBER_UNKNOWN"] = () => SeenRefusal.OfAsync(async () =>
                await cluster.DownAsync(new V1.ClusterDownRequest { Node = "nosuch" }, own)),
            ["ACTOR_UNKNOWN"] = () => SeenRefusal.OfAsync(async () =>
                await supervision.ActorHierarchyAsync(new V1.ActorHierarchyRequest { Start = "/user/nobody" }, own)),
            ["REGION_UNKNOWN"] = () =>
                SeenRefusal.OfAsync(async () => await supervision.RegionStatsAsync(new V1.RegionStatsRequest { Type = "nothing" }, own)),
            ["WORKER_UNKNOWN"] = () =>
                SeenRefusal.OfAsync(async () => await workers.ShowAsync(new V1.ShowWorkerRequest { WorkerId = "nobody-1" }, own)),
            ["WORKERS_NOT_SCALABLE"] = () =>
                SeenRefusal.OfAsync(async () => await workers.ScaleAsync(new V1.ScaleWorkersRequest { Type = "gc", Count = 2 }, own)),
            ["TASK_UNKNOWN"] = () =>
                SeenRefusal.OfAsync(async () => await workers.ResolveTaskAsync(
                    new V1.ResolveTaskRequest { WorkerId = "gc-local", TaskId = "none", Decision = V1.TaskDecision.Done }, own)),
            ["TRANSPORT_OFF"] = () => SeenRefusal.OfAsync(async () => await new V1.Peers.PeersClient(channel).ListPeersAsync(new(), own)),
            ["TASK_ID_TAKEN"] = () => SeenRefusal.OfAsync(async () =>
            {
                await workers.SubmitTaskAsync(
                    new V1.SubmitTaskRequest { WorkerId = "gc-local", TaskId = "twice", Job = "free-space" }, own);
                await workers.SubmitTaskAsync(
                    new V1.SubmitTaskRequest { WorkerId = "gc-local", TaskId = "twice", Job = "free-space", Argument = "x" }, own);
            }),
        };
    }

    private static Metadata Headers(string token) => new() { { "authorization", $"Bearer {token}" } };

    private async Task RawAsync(string path, byte[] message)
    {
        var bytes = Marshallers.Create(static (byte[] sent) => sent, static received => received);
        var names = path.Trim('/').Split('/');
        using var call = fixture.Node.Channel.CreateCallInvoker()
            .AsyncUnaryCall(new Method<byte[], byte[]>(MethodType.Unary, names[0], names[1], bytes, bytes), null, default, message);
        await call;
    }

    private async Task<(int Status, JsonElement Error)> AskAsync(string method, string path, string body)
    {
        using var http = new HttpClient { BaseAddress = fixture.Node.Http };
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (body.Length > 0) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await http.SendAsync(request);
        return ((int)answer.StatusCode, JsonElement.Parse(await answer.Content.ReadAsStringAsync()));
    }

    private static SeenRefusal Seen((int Status, JsonElement Error) answer) => SeenRefusal.OfJson(answer.Error.GetRawText());
}
