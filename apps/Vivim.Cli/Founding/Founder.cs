using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Networks;
using Vivim.Storage.Sqlite;

namespace Vivim.Cli.Founding;

/// <summary>One operator's private side of a ceremony: the folder on which its node or cluster will start.</summary>
internal sealed class Founder(string folder)
{
    private readonly OperatorFolder files = new(folder);

    /// <summary>A signature alone would not reveal that somebody has put back an older entry of this operator.</summary>
    private string KeptEntry => Path.Combine(folder, "entry.json");

    private string SignerDatabase => Path.Combine(folder, "signer.db");

    /// <summary>Prepares the keys, and writes the entry. A second call keeps the keys, and replaces the entry.</summary>
    /// <returns>The entry, and its file in the ceremony's folder.</returns>
    public (GenesisEntry Entry, string File) Enter(CeremonyFolder shared, EntryRequest request)
    {
        var draft = shared.ReadDraft();
        RequireOutside(shared);
        if (File.Exists(files.Genesis) || File.Exists(Path.Combine(folder, "chain.db")))
            throw Unusable($"{folder} belongs to a chain already: name an empty folder with --data");
        var file = shared.EntryPath(request.Name);
        if (shared.ReadEntry(request.Name) is { } earlier
            && !WithKeys(keys => keys.Any(key => earlier.Validators.Any(named => named.Key == $"{Did.OfKey(key.PublicKey)}"))))
            throw new CommandFailedException("NAME_TAKEN", $"{file} has another folder's keys: choose another NAME, or remove that file");

        if (request.IsCluster) RequireClusterKeys(request.Validators);
        else PrepareLoneKeys(request.Validators);
        var addresses = request.Addresses.Select(given => CompleteAddress(given.Node, given.Address)).ToList();
        var entry = WithKeys(keys => GenesisEntry.Sign(draft, request.Name, keys, request.Power, addresses));
        CeremonyFolder.Replace(KeptEntry, entry.ToJson());
        return (entry, CeremonyFolder.Replace(file, entry.ToJson()));
    }

    /// <summary>The entry that this folder has made last, or null.</summary>
    public GenesisEntry? ReadEntry() =>
        Path.Exists(KeptEntry) ? CeremonyFolder.Read(KeptEntry, GenesisEntry.MaxSize, GenesisEntry.FromJson) : null;

    public GenesisEntry RequireEntry() =>
        ReadEntry() ?? throw Unusable($"{folder} has made no entry: name the folder that you gave to add-validator with --data");

    /// <summary>Signs with the validators of this folder's entry.</summary>
    public GenesisSignature Sign(GenesisFile genesis) => WithKeys(keys =>
    {
        RequireNoOther(genesis);
        var held = keys.ToLookup(key => $"{Did.OfKey(key.PublicKey)}");
        return GenesisSignature.Sign(genesis, RequireEntry().Validators.Select(validator => held[validator.Key].FirstOrDefault()
            ?? throw Unusable($"the key of the validator {validator.Key} is missing from {files.Keys}: put it back from a copy")));
    });

    /// <summary>Writes the peers file and the genesis. Once the genesis is there, it keeps a peers file, which people may edit.</summary>
    /// <returns>The path of the genesis.</returns>
    public string Install(GenesisFile genesis, byte[] peers)
    {
        RequireNoOther(genesis);
        Directory.CreateDirectory(folder);
        var (peerFile, isNew) = (Path.Combine(folder, PeerFile.Name), !File.Exists(files.Genesis));
        if (isNew || !File.Exists(peerFile)) CeremonyFolder.Replace(peerFile, peers);
        if (isNew) DurableFile.Create(files.Genesis, genesis.ToJson(), OperatorFolder.Readable);
        return Path.Combine(folder, Path.GetFileName(files.Genesis));
    }

    private static CommandFailedException Unusable(string message) => new("BAD_FOLDER", message);

    private void RequireOutside(CeremonyFolder shared)
    {
        var inside = Path.TrimEndingDirectorySeparator(shared.FullPath) + Path.DirectorySeparatorChar;
        if (files.Keys.StartsWith(inside, StringComparison.Ordinal))
            throw Unusable($"{folder} will hold your private keys, so it must lie outside the ceremony's folder: name another with --data");
    }

    private void RequireNoOther(GenesisFile genesis)
    {
        if (!File.Exists(files.Genesis)) return;
        if (CeremonyFolder.Read(files.Genesis, GenesisFile.MaxSize, GenesisFile.FromJson).Hash != genesis.Hash)
            throw Unusable($"{folder} has another genesis already, and a folder serves one chain: use an empty folder");
    }

    private void PrepareLoneKeys(int? validators)
    {
        if (files.ValidatorNumbers().Count > 0 && !File.Exists(SignerDatabase))
            throw Unusable(
                $"{folder} has validator keys but no signer.db, so they may have signed before: use an empty folder; "
                + "if it is a cluster's folder, give each address as NODE=ADDRESS");
        files.MakeKeyFolder();
        using var signers = new SqliteSignerStore(SignerDatabase);
        try
        {
            files.PrepareKeys(validators ?? files.ValidatorNumbers().DefaultIfEmpty(1).Max(), signers);
        }
        catch (InvalidDataException e)
        {
            throw Unusable(e.Message);
        }

        files.MarkForCeremony();
    }

    /// <summary>A key is made together with its signer row, and only the node's program reaches a cluster's database.</summary>
    private void RequireClusterKeys(int? validators)
    {
        var held = files.ValidatorNumbers().Count;
        if (File.Exists(SignerDatabase))
            throw Unusable($"{folder} has the signer rows of a lone node: leave out NODE=, or use an empty folder for the cluster");
        if (!files.IsForCeremony || held == 0)
            throw Unusable($"a cluster makes its keys with their signer rows: first run `vivim node init --keys-only` on {folder}");
        if (validators is { } asked && asked != held)
            throw Unusable($"{folder} has {held} validators, not {asked}: give --validators to `vivim node init --keys-only` instead");
    }

    /// <param name="address">Null for the node's onion service.</param>
    private Multiaddr CompleteAddress(string? node, Multiaddr? address)
    {
        using var key = OperatorFolder.ReadOrCreateKey(Path.Combine(files.Keys, PeerFile.KeyName(node)));
        return (address ?? new OnionKey(key).Address).WithPeer(PeerId.Of(key.PublicKey));
    }

    private T WithKeys<T>(Func<IReadOnlyList<SigningKey>, T> use)
    {
        var keys = new List<SigningKey>();
        try
        {
            foreach (var number in files.ValidatorNumbers()) keys.Add(SigningKey.ReadFrom(files.ValidatorKey(number)));
            return use(keys);
        }
        finally
        {
            keys.ForEach(key => key.Dispose());
        }
    }
}
