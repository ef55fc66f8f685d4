namespace Vivim.Tests.Gateway.Node;

/// <summary>A data folder with a chain of a few blocks, whose node was stopped in peace.</summary>
public sealed class UsedDataFolder : IAsyncLifetime
{
    private readonly NodeFiles files = new();

    public async ValueTask InitializeAsync()
    {
        await using var node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        var person = await node.RegisterPersonAsync();
        // A lost chain contradicts the signer row only from height 2. At height 1 the node would find its own block again.
        await Eventually.Async(async () => (await node.Client.GetStatusAsync()).Height >= 2);
        await node.StopAsync();
    }

    public ValueTask DisposeAsync()
    {
        files.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>A copy to spoil.</summary>
    internal NodeFiles Copy() => files.Copy();
}
