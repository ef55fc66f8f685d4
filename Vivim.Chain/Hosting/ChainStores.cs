using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Chain.Branches;
using Vivim.Chain.Mining;
using Vivim.Chain.Networks;
using Vivim.Chain.Stores;
using Vivim.Ledger;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Postgres;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Hosting;

/// <summary>The chain's files and signer rows, opened.</summary>
/// <param name="Scanned">
/// Reads the same blocks as <paramref name="Reader"/> through a separate connection, so that a scan does not block other readers.
/// </param>
internal sealed record ChainStores(Network Network, ISignerStore Signers, NodeLedger Ledger, IChainReader Reader, IChainReader Scanned)
{
    /// <summary>The chain's groups of persistent actors.</summary>
    public static readonly IReadOnlyList<string> Journals = ["consensus", "pool"];

    /// <summary>Null unless the chain is mined.</summary>
    public SqliteBranchStore? Branches { get; private init; }

    /// <summary>Offers a cluster's genesis before the stores open, so that the host migrates no other chain's database.</summary>
    public static void OfferGenesis(PartContext node, ChainSettings settings)
    {
        var files = new NetworkFolder(settings.Network);
        if (!node.Cluster.IsAlone && files.HasGenesis) node.Offers.Add(files.ReadGenesis());
    }

    /// <summary>Opens all of them. At the first start of a node on its own it makes a network.</summary>
    /// <param name="isRecovery">Whether signer rows may be missing, because the caller makes them and runs no validator.</param>
    /// <exception cref="StartException">Something is missing, or does not belong to the rest.</exception>
    public static ChainStores Open(PartContext node, ChainSettings settings, bool isRecovery, CancellationToken cancellation)
    {
        var folder = node.Folder;
        var shared = node.Database as DatabaseSettings.PostgreSql;
        ISignerStore signers = node.Pools is not { } pools
            ? node.Own(new SqliteSignerStore(folder.PathOf(ChainFiles.Signer)))
            : PostgresSignerStore.Open(pools.Get(ConnectionPool.Signer));
        var network = node.Own(isRecovery
            ? new NetworkFolder(settings.Network).Read(settings.Genesis, folder.IsRestored && shared is null)
            : ReadNetwork(node, settings, signers, shared?.SignerPlace ?? folder.PathOf(ChainFiles.Signer)));
        var place = $"the interval of empty blocks in {Path.GetFullPath(settings.Network)}/genesis";
        if (network.Genesis.Work is null) SettingsRules.Check(settings, network.Genesis.Parameters, place);
        var branches = network.Genesis.Work is null ? null : OpenBranches(node, settings);
        var chain = node.Own(new SqliteChainStore(folder.PathOf(ChainFiles.Blocks)));
        var state = node.Own(new SqliteStateStore(folder.PathOf(ChainFiles.State)));
        if (TreeRebuild.MustComputePages(state, settings.TreeBytes))
        {
            node.Loggers.CreateLogger<ChainStores>().LogInformation(
                "the state's tree exceeds vivim.ledger.tree-bytes: computing its pages, for about half a minute per million keys");
        }

        var ledger = new NodeLedger(
            network.Genesis, chain, state, Ed25519Scheme.Instance, settings.HistoryBytes, settings.NewestRules, settings.TreeBytes);
        if (branches is not null)
        {
            new AbandonedChain(folder).ReplayCommon(ledger, BranchChoices.FromBytes(branches.ReadChoices()), cancellation);
        }

        // A validator that the authorities added later is not in the genesis.
        var files = new NetworkFolder(settings.Network);
        if (!folder.IsRestored) files.RequireKeys(signers, ledger.Tip.Validators);
        foreach (var retired in files.RetiredValidators().Where(key => ledger.Tip.NextValidators.IndexOf(key) >= 0))
            node.Loggers.CreateLogger<ChainStores>().LogWarning(
                "the validator {Validator} is retired here and signs nothing, but it still has power on the chain", Did.OfKey(retired));
        if (shared is null && ledger.Tip.Height > 0 && !folder.IsRestored) ChainFiles.RequireJournals(folder);
        node.Databases.AddRange([folder.PathOf(ChainFiles.Blocks), folder.PathOf(ChainFiles.State)]);
        if (shared is null) node.CriticalDatabases.Add(folder.PathOf(ChainFiles.Signer));
        return new ChainStores(network, signers, ledger, OpenReader(), OpenReader()) { Branches = branches };

        SqliteChainReader OpenReader() => node.Own(new SqliteChainReader(folder.PathOf(ChainFiles.Blocks)));
    }

    /// <summary>
    /// Lists the keys that have signed nothing beyond the node's chain, if a recovery may have given up later blocks.
    /// </summary>
    public List<PublicKey> ListRecoveredKeys(NodeFolder folder)
    {
        if (!File.Exists(folder.PathOf(ChainFiles.Recovered))) return [];
        var keys = Network.Proposers.Values.Select(key => key.PublicKey);
        return [.. keys.Where(key => Signers.Load(key)?.Height <= Ledger.Tip.Height + 1)];
    }

    /// <summary>Tells the host and the transport which chain this is.</summary>
    public void OfferIdentity(PartContext node)
    {
        node.Offers.Add(new NetworkIdentity(Network.Genesis, Network.Operator));
        var hello = new Hello(Hello.CurrentVersion, Network.Genesis.ChainId, Network.Genesis.Hash);
        node.Offers.Add(new PeerGreeting(hello.ToBytes(), other => hello.RefusalOf(other.Span)));
    }

    /// <summary>Writes a new genesis, its keys and their signer rows.</summary>
    /// <exception cref="StartException">The settings do not go with that genesis.</exception>
    public static void CreateNetwork(ChainSettings settings, ISignerStore signers, TimeProvider clock)
    {
        if (settings.Genesis.Work is null)
        {
            SettingsRules.Check(settings, settings.Genesis.Parameters, "vivim.genesis.empty-block-interval");
        }

        else SettingsRules.CheckMined(settings);
        new NetworkFolder(settings.Network).Create(settings.Genesis, signers, clock);
    }

    private static SqliteBranchStore OpenBranches(PartContext node, ChainSettings settings)
    {
        SettingsRules.CheckMined(settings);
        var path = node.Folder.PathOf(ChainFiles.Branches);
        var branches = node.Own(new SqliteBranchStore(path));
        new AbandonedChain(node.Folder).SetAsideIfChosen(branches, node.Loggers.CreateLogger<AbandonedChain>());
        node.Databases.Add(path);
        return branches;
    }

    private static Network ReadNetwork(PartContext node, ChainSettings settings, ISignerStore signers, string signerPlace)
    {
        var (files, folder) = (new NetworkFolder(settings.Network), node.Folder);
        if (node.Cluster.IsAlone && !files.HasGenesis)
        {
            if (File.Exists(folder.PathOf(ChainFiles.Blocks)))
                throw new StartException(
                    $"{folder.PathOf(ChainFiles.Blocks)} is there but the genesis {files.GenesisFilePath} is not: "
                    + "put it back, or start in an empty data folder");
            CreateNetwork(settings, signers, node.Clock);
        }

        // Where the rows are in a database of their own, restoring a node's files does not touch them, and they must be there.
        if (folder.IsRestored && node.Database is DatabaseSettings.Sqlite)
        {
            var restored = files.Read(settings.Genesis, isRestored: true).OnlyWithRows(signers, out var silent);
            var log = node.Loggers.CreateLogger<ChainStores>();
            foreach (var key in silent)
                log.LogWarning(
                    "the validator {Validator} has no signer row in {Place} and does not sign: "
                    + "a chain that needs its vote stands still; stop the node, and run: init --recover-validator",
                    Did.OfKey(key),
                    signerPlace);
            if (restored.Validators.Count == 0)
                log.LogWarning("this node was restored and signs nothing: it serves the chain and follows others");
            return restored;
        }

        files.RequireKeys(signers);
        // The nodes of a cluster share one operator key, which `init` makes.
        var read = files.Read(settings.Genesis, mayWrite: node.Cluster.IsAlone);
        read.RequireSignerRows(signers, signerPlace);
        read.RequireHomes(node.Cluster.HomeOf);
        if (read.Validators.Count == 0)
            node.Loggers.CreateLogger<ChainStores>().LogInformation("this node has no validator key: it signs nothing and follows others");
        return read;
    }
}
