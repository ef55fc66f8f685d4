using System.Net;
using System.Net.Sockets;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vivim.Client;
using Vivim.Gateway.Errors;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Tests.Ledger;
using Vivim.Tests.Protocol;

namespace Vivim.Tests.Client;

/// <summary>A client with the addresses of two scripted nodes.</summary>
public sealed class FailoverTests : IAsyncLifetime
{
    private readonly ScriptedMember first = new();
    private readonly ScriptedMember second = new();
    private FakeNode firstNode = null!;
    private FakeNode secondNode = null!;
    private VivimClient client = null!;

    private ClusterOperator Operator => field ??= client.Operate(Examples.Alice.Key);

    public async ValueTask InitializeAsync()
    {
        firstNode = await FakeNode.StartAsync(first, first.Calls);
        secondNode = await FakeNode.StartAsync(second, second.Calls);
        client = VivimClient.ConnectToCluster(
            [firstNode.Client.Node, new($"http://localhost:{secondNode.Client.Node.Port}")], time: new NoGrace());
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        await firstNode.DisposeAsync();
        await secondNode.DisposeAsync();
    }

    [Fact]
    public async Task A_signed_read_moves_on_with_a_token_for_the_other_host_and_stays_there()
    {
        first.Calls.Failures.Enqueue(ErrorReason.NotReady);

        await Operator.ShowAsync();
        await Operator.ShowAsync();

        Assert.Equal(["127.0.0.1"], first.Calls.TokenHosts);
        Assert.Equal(["localhost", "localhost"], second.Calls.TokenHosts);
    }

    [Fact]
    public async Task A_call_outlasts_a_database_outage_at_its_node_but_not_the_failure_of_a_third_party()
    {
        first.Status.Problems.Add("no database");
        second.Status.Problems.Add("no database");
        first.Calls.Failures.Enqueue(ErrorReason.DatabaseUnavailable);
        await Operator.ShowAsync();

        first.Calls.Failures.Enqueue(ErrorReason.ProviderBrokeOff);
        await Assert.ThrowsAsync<VivimException>(() => Operator.ShowAsync());

        Assert.Equal(3, first.Calls.TokenHosts.Count);
        Assert.Empty(second.Calls.TokenHosts);
    }

    [Fact]
    public async Task An_explicit_patience_also_covers_the_failure_of_a_third_party()
    {
        using var patient = VivimClient.ConnectToCluster(client.Nodes, TimeSpan.FromMinutes(1), new NoGrace());
        first.Calls.Failures.Enqueue(ErrorReason.HomeUnreachable);

        await patient.Operate(Examples.Alice.Key).ShowAsync();

        Assert.Equal(2, first.Calls.TokenHosts.Count);
    }

    [Fact]
    public async Task Streamed_transactions_leave_a_node_that_has_lost_its_database()
    {
        first.Outcome = new() { Refused = new() { Reason = ErrorReason.OutcomeUnknown.Name } };

        var outcomes = await client.SubmitManyAsync(SubmitTests.TransactionsAsync(5)).ToListAsync();

        Assert.Equal(5, outcomes.Count);
        Assert.All(outcomes, outcome => Assert.NotNull(outcome.Accepted));
    }

    [Fact]
    public async Task A_write_in_doubt_is_not_repeated()
    {
        first.Calls.Failures.Enqueue(ErrorReason.NotReady);

        var failure = await Assert.ThrowsAsync<VivimException>(() => Operator.LeaveAsync("node3"));

        Assert.True(failure.OutcomeUnknown);
        Assert.Single(first.Calls.TokenHosts);
        Assert.Empty(second.Calls.TokenHosts);
    }

    [Fact]
    public async Task A_write_that_has_found_its_node_stopped_goes_to_the_next()
    {
        await Operator.ShowAsync();
        await firstNode.StopAsync();
        // A connection that is just closing leaves a call in doubt. These attempts tell the selector nothing.
        await Eventually.Async(async () =>
        {
            var attempt = await client.Selector.BeginAsync(default);
            var probes = await NodeProbe.RunAsync([attempt.Node], _ => true, TimeProvider.System);
            return probes[0].Failure!.IsUnsent;
        });

        await Operator.LeaveAsync("node3");

        Assert.Single(second.Calls.TokenHosts);
    }

    [Fact]
    public async Task A_call_that_depends_on_its_node_needs_a_single_address() => Assert.Equal(
        "ONE_NODE_NEEDED", (await Assert.ThrowsAsync<VivimException>(() => Operator.DownUnreachableAsync())).Reason);

    [Fact]
    public async Task Frozen_and_starting_nodes_are_passed_over()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        first.Status.Problems.Add("the node is joining its cluster");
        using var other = VivimClient.ConnectToCluster([new($"http://{frozen.LocalEndpoint}"), client.Nodes[1]]);

        await Task.WhenAll(client.GetStatusAsync(), other.GetStatusAsync());

        Assert.Equal(client.Nodes[1], client.Node);
        Assert.Equal(client.Nodes[1], other.Node);
    }

    [Fact]
    public async Task An_offline_client_fails_without_waiting_and_names_each_address()
    {
        await Task.WhenAll(firstNode.StopAsync(), secondNode.StopAsync());

        var failure = await Assert.ThrowsAsync<VivimException>(() => client.GetStatusAsync().WaitAsync(TimeSpan.FromSeconds(50)));

        Assert.Equal(VivimException.Unreachable, failure.Reason);
        Assert.All(client.Nodes, node => Assert.Contains(node.OriginalString, failure.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("other", "", "different chains")]
    [InlineData("", "other", "different operators")]
    public async Task A_foreign_address_is_refused_at_the_start_and_never_called_later(string genesis, string id, string cause)
    {
        using var earlier = VivimClient.ConnectToCluster(client.Nodes, TimeSpan.Zero, new NoGrace());
        await earlier.GetStatusAsync();
        second.Status.GenesisHash = genesis;
        second.Status.ClusterId = id;

        var atStart = await Assert.ThrowsAsync<VivimException>(() => Operator.ShowAsync());
        await firstNode.StopAsync();
        await Assert.ThrowsAsync<VivimException>(() => earlier.GetStatusAsync());
        var later = await Assert.ThrowsAsync<VivimException>(() => earlier.GetStatusAsync());

        Assert.Equal(VivimException.NodesDiffer, atStart.Reason);
        Assert.All([atStart, later], failure => Assert.Contains(cause, failure.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stream_goes_on_from_its_cursor_although_the_next_node_is_behind()
    {
        first.Streams.Enqueue((2, ErrorReason.NotReady));
        second.Streams.Enqueue((0, ErrorReason.CursorInFuture));
        first.Streams.Enqueue((0, ErrorReason.NotReady));
        second.Streams.Enqueue((4, null));

        Assert.Equal(["1:0", "2:0", "3:0", "4:0"], await client.EventsAsync().Select(item => item.Cursor).ToListAsync());
    }

    [Fact]
    public void Each_listed_name_is_that_of_exactly_one_method()
    {
        var methods = typeof(Cluster).Assembly.GetExportedTypes()
            .Select(type => type.GetProperty("Descriptor"))
            .Where(property => property?.PropertyType == typeof(ServiceDescriptor))
            .SelectMany(property => ((ServiceDescriptor)property!.GetValue(null)!).Methods)
            .ToLookup(method => method.Name);

        Assert.All(RepeatRules.Idempotent.Concat(RepeatRules.NodeBound), name => Assert.Single(methods[name]));
    }

    /// <summary>It asks for no delay, which would only slow the tests down.</summary>
    private static RpcException CreateFailure(ErrorReason reason)
    {
        var status = reason.Because().ToStatus();
        var info = status.Details.Single(detail => detail.Is(Google.Rpc.ErrorInfo.Descriptor));
        return new Google.Rpc.Status { Code = status.Code, Details = { info } }.ToRpcException();
    }

    /// <summary>Ignores the shortening of a timer, so that a slow machine cannot make a node miss a probe.</summary>
    private sealed class NoGrace : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new FixedTimer(base.CreateTimer(callback, state, dueTime, period));

        private sealed class FixedTimer(ITimer timer) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => true;

            public void Dispose() => timer.Dispose();

            public ValueTask DisposeAsync() => timer.DisposeAsync();
        }
    }

    private sealed class ScriptedMember : ScriptedChain
    {
        public GetStatusResponse Status { get; } = new() { ChainId = TestChain.ChainId };

        public ScriptedCluster Calls { get; } = new();

        /// <summary>For each stream, the height of its last event, and how it ends.</summary>
        public Queue<(ulong Height, ErrorReason? Failure)> Streams { get; } = [];

        public SubmitManyResponse Outcome { get; set; } = new() { Accepted = new() };

        public override async Task SubmitMany(
            IAsyncStreamReader<SubmitRequest> requestStream,
            IServerStreamWriter<SubmitManyResponse> responseStream,
            ServerCallContext context)
        {
            while (await requestStream.MoveNext(context.CancellationToken)) await responseStream.WriteAsync(Outcome);
        }

        public override Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context) =>
            Task.FromResult(Status);

        public override async Task SubscribeEvents(
            SubscribeEventsRequest request, IServerStreamWriter<SubscribeEventsResponse> responseStream, ServerCallContext context)
        {
            var (last, failure) = Streams.Dequeue();
            for (var height = Math.Max(1, EventCursor.Parse(request.From).Height); height <= last; height++)
            {
                await responseStream.WriteAsync(new() { Event = new() { Cursor = $"{height}:0" } });
            }

            if (failure is not null) throw CreateFailure(failure);
        }
    }

    private sealed class ScriptedCluster : Cluster.ClusterBase
    {
        public List<string> TokenHosts { get; } = [];

        public Queue<ErrorReason> Failures { get; } = [];

        public override Task<ClusterShowResponse> Show(ClusterShowRequest request, ServerCallContext context) =>
            AnswerAsync(new ClusterShowResponse(), context);

        public override Task<ClusterLeaveResponse> Leave(ClusterLeaveRequest request, ServerCallContext context) =>
            AnswerAsync(new ClusterLeaveResponse(), context);

        private Task<T> AnswerAsync<T>(T answer, ServerCallContext context)
        {
            var text = context.RequestHeaders.GetValue("authorization")!["Bearer ".Length..];
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            Assert.True(CallerToken.TryVerify(text, TestChain.ChainId, now, out var token, out _));
            TokenHosts.Add(token.Node);
            return Failures.TryDequeue(out var reason) ? throw CreateFailure(reason) : Task.FromResult(answer);
        }
    }
}
