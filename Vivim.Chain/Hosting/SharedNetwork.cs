using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Networks;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups;
using Vivim.Storage.Networks;

namespace Vivim.Chain.Hosting;

/// <summary>The genesis, keys and signer rows that the nodes of a cluster share, for the command that prepares them.</summary>
public sealed class SharedNetwork(SettingsReader reader, ISignerStore signers)
{
    private readonly ChainSettings settings = ChainSettings.From(reader);

    /// <summary>The folder of the genesis and the keys.</summary>
    public string Folder => settings.Network;

    private NetworkFolder Files => new(Folder);

    /// <summary>Reads the genesis and the keys as a starting node does, but writes nothing and needs no signer row.</summary>
    /// <param name="homeOf">The numbers of the validators that are at home on the node.</param>
    /// <exception cref="StartException">A file is missing or damaged.</exception>
    public static void RequireFiles(SettingsReader reader, IEnumerable<int> homeOf)
    {
        var chain = ChainSettings.From(reader);
        using var network = new NetworkFolder(chain.Network).Read(chain.Genesis);
        network.RequireHomes(homeOf);
    }

    /// <summary>Reads the genesis of a folder that has validators' keys. It writes nothing, and needs no signer row.</summary>
    /// <exception cref="StartException">The genesis or all keys are missing.</exception>
    public static GenesisFile RequireValidators(SettingsReader reader) =>
        new NetworkFolder(ChainSettings.From(reader).Network).RequireValidators();

    /// <summary>Makes the cluster's one backup code, since its nodes may have the folder read-only.</summary>
    /// <returns>The code's file, or null if the cluster has a code or makes no backups.</returns>
    /// <exception cref="StartException">The code cannot be written.</exception>
    public string? CreateBackupCode()
    {
        var folder = new OperatorFolder(Folder);
        try
        {
            if (settings.Backup is not { } backup || BackupRecipient.Read(folder) is not null) return null;
            return BackupRecipient.Create(folder, backup.CodeFile).CodeFile;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or BackupException)
        {
            throw new StartException(
                $"the backup code cannot be made: {e.Message.TrimEnd('.')}; name another place in vivim.workers.backup.code-path");
        }
    }

    /// <inheritdoc cref="NetworkFolder.RetireValidator"/>
    public string RetireValidator(PublicKey validator) => Files.RetireValidator(validator, signers);

    /// <summary>Makes the network, unless the folder has one. Replaces a missing operator key.</summary>
    /// <exception cref="StartException">The folder cannot be used.</exception>
    public (GenesisFile Genesis, bool IsNew, bool HasNewOperator) Prepare(TimeProvider clock)
    {
        var isNew = !Files.HasGenesis;
        if (isNew) ChainStores.CreateNetwork(settings, signers, clock);
        Files.RequireKeys(signers);
        var hasNewOperator = Files.EnsureOperatorKey();
        using var network = Files.Read(settings.Genesis);
        return (network.Genesis, isNew, hasNewOperator);
    }

    /// <inheritdoc cref="NetworkFolder.PrepareForCeremony"/>
    public IReadOnlyList<PublicKey> PrepareForCeremony() => Files.PrepareForCeremony(settings.Genesis.Validators, signers);

    /// <inheritdoc cref="Network.RequireSignerRows"/>
    public void RequireSignerRows(string place)
    {
        using var network = Files.Read(settings.Genesis);
        network.RequireSignerRows(signers, place);
    }

    /// <inheritdoc cref="NetworkFolder.AddValidator"/>
    public (int Number, PublicKey Key) AddValidator() => Files.AddValidator(signers);
}
