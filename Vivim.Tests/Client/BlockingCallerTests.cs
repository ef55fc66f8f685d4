using Grpc.Core;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Client;

/// <summary>A caller may block the only thread of its synchronization context, as a desktop program does.</summary>
public sealed class BlockingCallerTests
{
    /// <summary>Keeps an answer from arriving before the client awaits it.</summary>
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task A_call_returns()
    {
        await using var node = await FakeNode.StartAsync(new SlowChain());

        var status = await RunBlockingAsync(() => node.Client.GetStatusAsync().GetAwaiter().GetResult());

        Assert.Equal(7UL, status.Height);
    }

    [Fact]
    public async Task A_stream_is_read_to_its_end()
    {
        await using var node = await FakeNode.StartAsync(new SlowChain());

        var events = await RunBlockingAsync(() => node.Client.EventsAsync().ToBlockingEnumerable().ToList());

        Assert.Equal(["1:0", "2:0"], events.Select(item => item.Cursor));
    }

    /// <summary>CA2007 overlooks a gRPC call that is awaited directly, and <c>WithCancellation</c> in a loop.</summary>
    [Fact]
    public void Every_await_of_the_library_is_configured()
    {
        var statements = Directory.EnumerateFiles(Repository.PathOf("libraries", "Vivim.Client"), "*.cs", SearchOption.AllDirectories)
            .Select(file => File.ReadLines(file).Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal)))
            .SelectMany(lines => string.Concat(lines).Split(';'));

        Assert.DoesNotContain(statements, code => code.AsSpan().Count("await ") > code.AsSpan().Count(".ConfigureAwait("));
    }

    private static Task<T> RunBlockingAsync<T>(Func<T> call)
    {
        var caller = Task.Factory.StartNew(
            () =>
            {
                SynchronizationContext.SetSynchronizationContext(new BlockedContext());
                return call();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default);
        return caller.WaitAsync(TimeSpan.FromMinutes(1));
    }

    private sealed class BlockedContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
            // The context's only thread is blocked, so the work never runs.
        }
    }

    private sealed class SlowChain : ScriptedChain
    {
        public override async Task<V1.GetStatusResponse> GetStatus(V1.GetStatusRequest request, ServerCallContext context)
        {
            await Task.Delay(Latency, context.CancellationToken);
            return new() { Height = 7 };
        }

        public override async Task SubscribeEvents(
            V1.SubscribeEventsRequest request,
            IServerStreamWriter<V1.SubscribeEventsResponse> responseStream,
            ServerCallContext context)
        {
            for (var height = 1; height <= 2; height++)
            {
                await Task.Delay(Latency, context.CancellationToken);
                await responseStream.WriteAsync(new() { Event = new() { Cursor = $"{height}:0" } });
            }
        }
    }
}
