using Grpc.Core;
using Vivim.Client;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.V1;
using Vivim.Tests.Ledger;
using Vivim.Tests.Protocol;

namespace Vivim.Tests.Client;

/// <summary>What an operator's client sends along with its calls.</summary>
public sealed class ClusterOperatorTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeDate clock = new(DateTimeOffset.UtcNow);
    private readonly RecordingCluster cluster = new();

    [Fact]
    public async Task A_token_serves_while_a_minute_of_it_is_left_and_then_another_is_signed()
    {
        await using var node = await FakeNode.StartAsync(new TestChainStatus(), cluster, clock);
        var operation = node.Client.Operate(Examples.Alice.Key);

        await CallAsync(TimeSpan.Zero);
        await CallAsync(59 * Second);
        Assert.Single(cluster.Authorizations.Distinct());
        await CallAsync(2 * Second);
        await CallAsync(-10 * Second);
        Assert.Equal(3, cluster.Authorizations.Distinct().Count());

        async Task CallAsync(TimeSpan later)
        {
            clock.AdjustTime(clock.GetUtcNow() + later);
            await operation.ShowAsync();
            var text = cluster.Authorizations[^1]["Bearer ".Length..];
            Assert.True(CallerToken.TryVerify(text, TestChain.ChainId, clock.GetUtcNow().ToUnixTimeMilliseconds(), out var token, out _));
            Assert.Equal((Examples.Alice.KeyDid, "127.0.0.1"), (token.Caller, token.Node));
        }
    }

    [Fact]
    public async Task A_retry_after_a_long_outage_carries_a_valid_token()
    {
        await using var node = await FakeNode.StartAsync(new TestChainStatus(), cluster);
        using var client = VivimClient.Connect(node.Client.Node, TimeSpan.FromMinutes(5), clock);
        cluster.OnFirstCall = () =>
        {
            clock.Advance(TimeSpan.FromMinutes(4));
            throw new RpcException(new Status(StatusCode.Unavailable, "down"));
        };

        await client.Operate(Examples.Alice.Key).ShowAsync();

        var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var tokens = cluster.Authorizations.Select(header => header["Bearer ".Length..]);
        Assert.Equal([false, true], tokens.Select(text => CallerToken.TryVerify(text, TestChain.ChainId, now, out _, out _)));
    }

    private sealed class TestChainStatus : ScriptedChain
    {
        public override Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context) =>
            Task.FromResult(new GetStatusResponse { ChainId = TestChain.ChainId });
    }

    private sealed class RecordingCluster : Cluster.ClusterBase
    {
        public List<string> Authorizations { get; } = [];

        public Action? OnFirstCall { get; set; }

        public override Task<ClusterShowResponse> Show(ClusterShowRequest request, ServerCallContext context)
        {
            Authorizations.Add(context.RequestHeaders.GetValue("authorization")!);
            if (Authorizations.Count == 1) OnFirstCall?.Invoke();
            return Task.FromResult(new ClusterShowResponse());
        }
    }
}
