using System.Net;
using System.Net.Http.Headers;
using System.Reflection;
using Akka.Actor;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>What a client is told while nothing moves.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class StandingChainTests(StandingNode node) : IClassFixture<StandingNode>
{
    private readonly V1.Chain.ChainClient chain = new(node.Gateway.Channel);

    [Fact]
    public async Task A_sender_learns_what_its_transactions_wait_for_and_which_nonce_is_free()
    {
        var ann = Person.Generate(node.ChainId);
        var other = ann.Registration(0);
        other.ExpiryHeight++;

        var (first, third) = (await SubmitAsync(ann, ann.Registration(0)), await SubmitAsync(ann, ann.Registration(2)));
        var conflict = await SeenRefusal.OfAsync(() => SubmitAsync(ann, other));
        var simulated = await chain.SimulateAsync(
            new() { Body = other.ToByteString(), Signer = ByteString.CopyFrom(ann.Key.PublicKey.Bytes) });

        Assert.Equal(new V1.Pending { EarliestHeight = 2 }, first.Pending);
        Assert.Equal(new V1.Pending { Reason = "NONCE_GAP", EarliestHeight = 2, MissingNonce = 1 }, third.Pending);
        Assert.Equal(third.Pending, (await chain.GetTransactionAsync(new() { Id = third.TransactionId })).Pending);
        Assert.Equal(
            new V1.GetNonceResponse { NextFreeNonce = 1, Pending = 2, Height = 1 },
            await chain.GetNonceAsync(new() { Did = $"{ann.KeyDid}" }));
        Assert.Equal(("NONCE_CONFLICT", new ErrorMetadata { NextNonce = 0, NextFreeNonce = 1 }), (conflict.Reason, conflict.Metadata));
        Assert.Equal((conflict.Reason, conflict.Metadata), (simulated.Refused.Reason, ErrorMetadata.FromMap(simulated.Refused.Metadata)));
    }

    [Fact]
    public async Task A_program_that_is_started_again_does_not_queue_its_action_behind_the_pending_one()
    {
        using var client = Vivim.Client.VivimClient.Connect(node.Gateway.Grpc);
        var ann = Person.Generate(node.ChainId);
        await SubmitAsync(ann, ann.Registration());

        var refusal = await Assert.ThrowsAsync<Vivim.Client.VivimException>(() => client.As(ann.Key).RegisterAsync());

        Assert.Equal("NONCE_CONFLICT", refusal.Reason);
    }

    [Fact]
    public async Task A_stream_of_submissions_gets_the_metadata_and_the_delay_of_a_single_one()
    {
        var ann = Person.Generate(node.ChainId);
        using var call = chain.SubmitMany();
        foreach (var nonce in Enumerable.Range(1, PoolLimits.MaxGappedOfSender).Append(2_000))
            await call.RequestStream.WriteAsync(new() { Transaction = ann.Sign(ann.Registration((ulong)nonce)).ToMessage() });
        await call.RequestStream.CompleteAsync();

        var tooFar = (await call.ResponseStream.ReadAllAsync().LastAsync()).Refused;

        Assert.Equal(("NONCE_TOO_FAR", 600_000UL), (tooFar.Reason, tooFar.RetryDelayMs));
        Assert.Equal(
            new ErrorMetadata { NextNonce = 0, NextFreeNonce = 0, Limit = 1_024, Unit = "nonces" }, ErrorMetadata.FromMap(tooFar.Metadata));
        await SeenRefusal.IsAsync(StatusCode.FailedPrecondition, "NONCE_GAP", () => SubmitAsync(ann, ann.Registration(100)));
    }

    [Fact]
    public async Task A_stream_too_many_gets_an_error_while_single_calls_get_through()
    {
        using var channel = GrpcChannel.ForAddress(node.Gateway.Grpc, new() { HttpHandler = new SocketsHttpHandler() });
        var single = new V1.Chain.ChainClient(channel);
        var streams = new List<IDisposable>();
        for (var i = 0; i < StandingNode.Streams; i++) streams.Add(await WatchAsync());

        var refusal = await SeenRefusal.OfAsync(WatchAsync);

        Assert.Equal(("STREAMS_LIMITED", StandingNode.Streams), (refusal.Reason, (int?)refusal.Metadata.Limit));
        Assert.Equal(1UL, (await single.GetStatusAsync(new())).Height);
        streams[0].Dispose();
        await Eventually.Async(async () => await Record.ExceptionAsync(WatchAsync) is null);

        async Task<IDisposable> WatchAsync()
        {
            var call = single.SubscribeEvents(new() { Watch = true });
            await call.ResponseStream.MoveNext(CancellationToken.None);
            return call;
        }
    }

    /// <summary>Each of these takes 10 to 15 s, so they wait together.</summary>
    [Fact]
    public Task Every_wait_ends_with_an_answer() => Task.WhenAll(
        AWaitingStreamRepeatsItsProgressAsync(), AProofThatNoBlockCertifiesAsync(), ASilentPoolAsync(), AStuckWorkerAsync());

    /// <summary>A gRPC library would end the call by its own timer, so this test speaks HTTP/2 itself.</summary>
    [Fact]
    public async Task A_deadline_that_the_node_meets_first_has_a_reason()
    {
        using var http = new HttpClient();
        byte[] message = new V1.SubscribeEventsRequest { Watch = true }.ToByteArray();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Gateway.Grpc, "vivim.v1.Chain/SubscribeEvents"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "grpc-timeout", "500m" } },
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)message.Length, .. message])
            {
                Headers = { ContentType = new MediaTypeHeaderValue("application/grpc") },
            },
        };

        using var answer = await http.SendAsync(request);

        var details = answer.TrailingHeaders.Concat(answer.Headers)
            .Single(header => header.Key == "grpc-status-details-bin").Value.Single();
        Assert.Equal("DEADLINE_EXCEEDED", SeenRefusal.Of(Google.Rpc.Status.Parser.ParseFrom(Convert.FromBase64String(details))).Reason);
    }

    private async Task AWaitingStreamRepeatsItsProgressAsync()
    {
        using var call = chain.SubscribeEvents(new() { Watch = true });
        Assert.Equal(["2:0", "2:0"], await call.ResponseStream.ReadAllAsync().Take(2).Select(item => item.Progress).ToListAsync());
    }

    private Task AProofThatNoBlockCertifiesAsync() => SeenRefusal.IsAsync(StatusCode.Unavailable, "NOT_YET_CERTIFIED", async () =>
        await new V1.Identity.IdentityClient(node.Gateway.Channel).GetAccountAsync(
            new() { Did = $"{Person.Generate(node.ChainId).Did}", Prove = true, MinHeight = 1 }, deadline: DateTime.UtcNow.AddSeconds(30)));

    private async Task ASilentPoolAsync()
    {
        var (ann, queries) = (Person.Generate(node.ChainId), node.Gateway.Node.Offers.Require<IChain>().Sending);
        var route = queries.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Select(field => field.GetValue(queries)).OfType<PoolRoute>().Single();
        (var region, route.Region) = (route.Region, node.Gateway.Node.ActorSystem().ActorOf(Props.Empty));
        try
        {
            var nonce = chain.GetNonceAsync(new() { Did = $"{ann.Did}" }).ResponseAsync;
            await Task.WhenAll(
                SeenRefusal.IsAsync(StatusCode.Unavailable, "POOL_SILENT", () => nonce),
                SeenRefusal.IsAsync(StatusCode.Unavailable, Refusal.OutcomeUnknown, () => SubmitAsync(ann, ann.Registration())));
        }
        finally
        {
            route.Region = region;
        }
    }

    private async Task AStuckWorkerAsync()
    {
        var (workers, token) = (new V1.Workers.WorkersClient(node.Gateway.Channel), node.Gateway.By(node.Gateway.OperatorKey));
        await SeenRefusal.IsAsync(
            StatusCode.Unavailable, "WORKER_AWAY", async () => await workers.PingAsync(new() { WorkerId = "stuck-0" }, token));
        var tasks = 0;
        // A worker that is still starting is away, and takes no task.
        await Eventually.Async(async () => (await SeenRefusal.OfAsync(FillAsync)).Reason == "WORKER_BUSY");

        async Task FillAsync()
        {
            for (var i = 0; i < 10; i++)
                await workers.SubmitTaskAsync(
                    new() { WorkerId = "stuck-0", TaskId = $"{tasks++}", Job = "wait", Argument = new('x', 16_000) }, token);
        }
    }

    private Task<V1.SubmitResponse> SubmitAsync(Person sender, V1.TransactionBody body) =>
        chain.SubmitAsync(new() { Transaction = sender.Sign(body).ToMessage() }).ResponseAsync;
}
