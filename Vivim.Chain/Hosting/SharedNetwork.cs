using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Networks;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Hosting;

/// <summary>The genesis, keys and signer rows that the nodes of a cluster share, for the command that prepares them.</summary>
public sealed class SharedNetwork(SettingsReader reader, ISignerStore signers)
{
    private readonly ChainSettings settings = ChainSettings.From(reader);

    /// <summary>The folder of the genesis and the keys.</summary>
    public string Folder => settings.Network;

    private NetworkFolder Files => new(Folder);

    /// <summary>Makes the network, unless the folder has one.</summary>
    /// <exception cref="StartException">The folder cannot be used.</exception>
    public (GenesisFile Genesis, bool IsNew) Prepare(TimeProvider clock)
    {
        var isNew = !Files.HasGenesis;
        if (isNew) ChainStores.CreateNetwork(settings, signers, clock);
        using var network = Files.Read(settings.Genesis);
        return (network.Genesis, isNew);
    }

    /// <inheritdoc cref="Network.RequireSignerRows"/>
    public void RequireSignerRows(string place)
    {
        using var network = Files.Read(settings.Genesis);
        network.RequireSignerRows(signers, place);
    }

    /// <inheritdoc cref="NetworkFolder.AddValidator"/>
    /// <exception cref="StartException">The network is not prepared.</exception>
    public (int Number, PublicKey Key) AddValidator()
    {
        Files.Read(settings.Genesis).Dispose();
        return Files.AddValidator(signers);
    }
}
