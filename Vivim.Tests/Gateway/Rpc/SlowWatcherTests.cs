using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vivim.Actors.Parts;
using Vivim.Actors.Supervision;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>A whole node in this process, so that as much can happen on it as a test wants, watched over a real connection.</summary>
[SoakTest(SoakPart.Floods)]
public sealed class SlowWatcherTests : IAsyncLifetime
{
    private const int Kept = 8_192;
    private const int Published = 20_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-slow-");
    private readonly CancellationTokenSource limit = new(Patience);
    private InnerGateway gateway = null!;

    // Not ended for not reading: that is another test's.
    public async ValueTask InitializeAsync() =>
        gateway =
            await InnerGateway.StartAsync(folder.FullName, [], ("supervision.keep-events", $"{Kept}"), ("limits.stalled-after", "600s"));

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        limit.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_client_that_does_not_read_is_told_how_much_it_has_lost_and_one_that_reads_loses_nothing()
    {
        using var slow = await WatchAsync();
        using var quick = await WatchAsync();
        var reading = ReadAsync(quick);
        for (var i = 0; i < Published; i++)
        {
            gateway.Node.ActorSystem().EventStream.Publish(
                new SupervisionNotice(SupervisionKind.BackedOff, $"/noticed/{i}", FailureCause.None, new string('x', 200)));
            // Slow enough for who reads, whose page is 256.
            if (i % 64 == 0) await Task.Delay(20);
        }

        Assert.Equal(0UL, await reading);
        // It has had what fits into the connection and a few pages; the rest it could have only as far as the log reaches back.
        Assert.InRange(await ReadAsync(slow), 1UL, (ulong)(Published - Kept));
    }

    [Fact]
    public async Task An_operator_watches_by_a_bounded_number_of_streams()
    {
        var open = gateway.Services.GetRequiredService<OperatorStreams>();
        var streams = new List<AsyncServerStreamingCall<V1.WatchSupervisionResponse>>();
        for (var i = 0; i < OperatorStreams.PerOperator; i++) streams.Add(await WatchAsync());
        await SeenRefusal.IsAsync(StatusCode.ResourceExhausted, "CALLS_LIMITED", WatchAsync);
        foreach (var stream in streams) stream.Dispose();
        await Eventually.Async(() => Task.FromResult(open.Count == 0));
        (await WatchAsync()).Dispose();
    }

    [Fact]
    public void All_operators_together_watch_by_a_bounded_number_of_streams()
    {
        var open = new OperatorStreams();
        for (var i = 0; i < OperatorStreams.InAll; i++) open.Open($"operator {i / 13}");
        var refusal = Assert.Throws<CallRefusedException>(() => open.Open("another"));
        Assert.Equal(ErrorReason.CallsLimited, refusal.Reason);
        Assert.Equal(OperatorStreams.InAll, open.Count);
    }

    /// <summary>A stream that has begun.</summary>
    private async Task<AsyncServerStreamingCall<V1.WatchSupervisionResponse>> WatchAsync()
    {
        // Its first event is one from before.
        using var key = SigningKey.ReadFrom(Path.Combine(folder.FullName, "keys", "operator.key"));
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var token = CallerToken.Sign(
            gateway.Node.Offers.Require<NetworkIdentity>().Genesis.ChainId, "127.0.0.1", key, now, TimeSpan.FromMinutes(1)).ToText();
        var headers = new Metadata { { "authorization", $"Bearer {token}" } };
        var call = new V1.Supervision.SupervisionClient(gateway.Channel)
            .Watch(new V1.WatchSupervisionRequest { Last = 1 }, headers, cancellationToken: limit.Token);
        Assert.True(await call.ResponseStream.MoveNext(limit.Token));
        return call;
    }

    /// <summary>Reads to the last event that was published; each is to come once and in order, but for those told as lost.</summary>
    private async Task<ulong> ReadAsync(AsyncServerStreamingCall<V1.WatchSupervisionResponse> call)
    {
        var (lost, next) = (0UL, call.ResponseStream.Current.Event.Sequence + 1);
        while (await call.ResponseStream.MoveNext(limit.Token))
        {
            var item = call.ResponseStream.Current;
            if (item.ItemCase == V1.WatchSupervisionResponse.ItemOneofCase.Lost)
            {
                lost += item.Lost;
                next += item.Lost;
                continue;
            }

            Assert.Equal(next++, item.Event.Sequence);
            if (item.Event.Path == $"/noticed/{Published - 1}") return lost;
        }

        throw new InvalidOperationException("the stream has ended");
    }
}
