namespace Vivim.Tests.Gateway.Rpc;

/// <summary>
/// Two nodes with small limits: on one blocks come fast, on the other there is none after the first, so that what is admitted waits.
/// Alice is registered on the fast one.
/// </summary>
public sealed class SmallNodes : IAsyncLifetime
{
    /// <summary>Actions per window on both.</summary>
    public const int Quota = 6;

    /// <summary>Registrations per window on the fast one.</summary>
    public const int Registrations = 4;

    /// <summary>Pool places of the stalled one, over eight partitions.</summary>
    public const int Places = 64;

    private readonly NodeFiles fastFiles = new();
    private readonly NodeFiles stalledFiles = new();

    internal NodeProcess Fast { get; private set; } = null!;

    internal NodeProcess Stalled { get; private set; } = null!;

    internal string FastChain { get; private set; } = "";

    internal string StalledChain { get; private set; } = "";

    internal Person Alice { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Fast = await NodeProcess.StartAsync(
            fastFiles,
            $"ledger.keep-blocks = 5\n genesis "
            + $"{{ block-interval = 250ms, empty-block-interval = 250ms, quota-actions = {Quota}, max-registrations = {Registrations} }}");
        Stalled = await NodeProcess.StartAsync(
            stalledFiles,
            $"{NodeProcess.Stalled}\n pool.max-transactions = {Places}\n genesis.quota-actions = {Quota}");
        FastChain = (await Fast.Client.GetStatusAsync()).ChainId;
        StalledChain = (await Stalled.Client.GetStatusAsync()).ChainId;
        Alice = await Fast.RegisterPersonAsync();
        await Eventually.Async(async () => (await Stalled.Client.GetStatusAsync()).Height == 1);
    }

    public async ValueTask DisposeAsync()
    {
        await Fast.DisposeAsync();
        await Stalled.DisposeAsync();
        fastFiles.Dispose();
        stalledFiles.Dispose();
    }
}
