using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Vivim.Cli.Commands.Talking;

/// <summary>Lets one reader follow several endless streams.</summary>
internal static class StreamMerger
{
    /// <summary>Yields the items as they come. The first stream that ends or fails ends all.</summary>
    public static async IAsyncEnumerable<T> Merge<T>(
        IEnumerable<Func<CancellationToken, IAsyncEnumerable<T>>> streams,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var items = Channel.CreateBounded<T>(1);
        var pumps = streams.Select(open => PumpAsync(open(end.Token), items.Writer, end.Token)).ToList();
        try
        {
            await foreach (var item in items.Reader.ReadAllAsync(cancellationToken)) yield return item;
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(pumps);
        }
    }

    private static async Task PumpAsync<T>(
        IAsyncEnumerable<T> stream, ChannelWriter<T> items, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var item in stream) await items.WriteAsync(item, cancellationToken);
            items.TryComplete();
        }
        catch (Exception e)
        {
            items.TryComplete(e);
        }
    }
}
