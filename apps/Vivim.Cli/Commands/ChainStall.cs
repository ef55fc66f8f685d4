using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary>Keeps commands from waiting in silence on a chain that makes no blocks, as after a restore.</summary>
internal static class ChainStall
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Waits until everything committed can be proven, or warns that the chain has stalled. It is for commands that
    /// only read, because a write must not build on an outdated state.
    /// </summary>
    /// <returns>False if proofs lack the last block.</returns>
    public static async Task<bool> TryAwaitCertifiedAsync(CommandContext context, CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var certified = context.Client.AwaitCertifiedAsync(done.Token);
        var stalled = AwaitStallAsync(context.Client, done.Token);
        var first = await Task.WhenAny(certified, stalled);
        await done.CancelAsync();
        var status = await first;
        if (first == certified) return true;

        context.Terminal.WarnOfEffect(
            $"this is the state at height {status.CertifiedHeight}, without the last block. {Describe(status)}");
        return false;
    }

    /// <summary>
    /// Runs a command's body, and tells the user once if the chain stalls meanwhile. A failed command's JSON is one
    /// object, so with <c>--json</c> only the error of a stopped command tells of it.
    /// </summary>
    public static async Task<int> ReportDuringAsync(
        CommandBody body, CommandContext context, CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        string? stall = null;
        var report = ReportAsync();
        try
        {
            return await body(context, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested && stall is not null)
        {
            var message = $"stopped before the end; what was sent may yet take effect. {stall}";
            throw new CommandFailedException("CANCELLED", message);
        }
        finally
        {
            await done.CancelAsync();
            // The body reports a node's failures itself.
            await report.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task ReportAsync()
        {
            // Most commands end sooner, and so make no further call.
            await Task.Delay(PollInterval, done.Token);
            if (!context.HasClient) return;
            stall = Describe(await AwaitStallAsync(context.Client, done.Token));
            context.Terminal.Remark($"Still waiting. {stall}.");
        }
    }

    /// <summary>
    /// Waits until the node reports a problem and its height stays. Only the node knows when a block is due.
    /// A mined chain has no such time, so it never counts as stalled.
    /// </summary>
    private static async Task<V1.GetStatusResponse> AwaitStallAsync(VivimClient client, CancellationToken cancellationToken)
    {
        var status = await client.GetStatusAsync(cancellationToken);
        ulong height;
        do
        {
            height = status.Height;
            await Task.Delay(PollInterval, cancellationToken);
            status = await client.GetStatusAsync(cancellationToken);
        }
        while (status.Height != height || status.Problems.Count == 0 || status.Mining is not null);

        return status;
    }

    private static string Describe(V1.GetStatusResponse status) =>
        $"The node is not ready: {string.Join("; ", status.Problems)}";
}
