using Vivim.Protocol.Genesis;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>One running node on which Alice follows Bob, and Carol nobody.</summary>
public sealed class NodeWithGraph : IAsyncLifetime
{
    private readonly NodeFiles files = new();

    internal NodeProcess Node { get; private set; } = null!;

    internal GenesisFile Genesis { get; private set; } = null!;

    internal Person Alice { get; private set; } = null!;

    internal Person Bob { get; private set; } = null!;

    internal Person Carol { get; private set; } = null!;

    /// <summary>Of the follow.</summary>
    internal V1.TransactionReceipt Receipt { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        Genesis = GenesisFile.FromJson(await File.ReadAllBytesAsync(files.Genesis));
        var people = await Node.RegisterPeopleAsync(3);
        (Alice, Bob, Carol) = (people[0], people[1], people[2]);
        Receipt = await Node.Client.As(Alice.Key).FollowAsync(Bob.Did);
        await Node.Client.AwaitCertifiedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        files.Dispose();
    }
}
