using Vivim.Actors.Settings;
using Vivim.Chain.Backups;
using Vivim.Chain.Consensus;
using Vivim.Chain.Mining;
using Vivim.Chain.Networks;
using Vivim.Chain.Pool;
using Vivim.Chain.Workers;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;

namespace Vivim.Chain.Hosting;

/// <summary>The settings of the chain's part, checked. hocon/vivim.conf documents each.</summary>
internal sealed record ChainSettings
{
    /// <summary>A new chain's block limit: room for 20,000 follows. A proposer stays below what its node can execute in time.</summary>
    private const uint BlockBytes = 5 << 20;

    /// <summary>The limit for a mined chain, where a large block travels slowly and so causes forks.</summary>
    private const uint MinedBlockBytes = 2 << 20;

    /// <summary>Folder of the genesis and the keys.</summary>
    public required string Network { get; init; }

    public required PoolLimits PartitionLimits { get; init; }

    public required TimeSpan BatchDelay { get; init; }

    public required TimeSpan ReapDeadline { get; init; }

    public required ConsensusTimeouts Timeouts { get; init; }

    /// <summary>How long nothing may be committed.</summary>
    public required TimeSpan StallLimit { get; init; }

    /// <inheritdoc cref="ValidatorSettings.SignerCheckHeights"/>
    public required uint SignerCheckHeights { get; init; }

    /// <summary>Of the delegations that this cluster's validators sign.</summary>
    public required ulong DelegationSequence { get; init; }

    /// <summary>Whether the node verifies even the signatures that another member has verified.</summary>
    public required bool VerifiesAllSignatures { get; init; }

    public required long HistoryBytes { get; init; }

    /// <summary>Memory for the state's hash tree.</summary>
    public required long TreeBytes { get; init; }

    public required ulong KeepBlocks { get; init; }

    /// <summary>The node's garbage collector.</summary>
    public required GcSettings Gc { get; init; }

    /// <summary>The workers of the chain's own entities.</summary>
    public required ChainWorkerSettings ChainWorkers { get; init; }

    /// <summary>Snapshots of the state.</summary>
    public required StateSyncNodeSettings StateSync { get; init; }

    /// <summary>The node's backups; null for none.</summary>
    public required BackupSettings? Backup { get; init; }

    public required GenesisSettings Genesis { get; init; }

    /// <summary>Used only on a mined chain.</summary>
    public required MiningSettings Mining { get; init; }

    /// <summary>The node acts as a program that has no later rules: for tests of an activation.</summary>
    public required uint NewestRules { get; init; }

    /// <exception cref="SettingsException">A value is not possible, alone or with another.</exception>
    public static ChainSettings From(SettingsReader reader)
    {
        var settings = new ChainSettings
        {
            Network = reader.Text("network") is { Length: > 0 } network ? network : reader.Text("data"),
            PartitionLimits = new PoolLimits(
                (int)(reader.Number("pool.max-transactions", PoolPartitions.Count, 10_000_000) / PoolPartitions.Count),
                reader.Bytes("pool.max-bytes", 1 << 20, 8L << 30) / PoolPartitions.Count),
            BatchDelay = reader.Duration("pool.batch-delay", TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(1)),
            ReapDeadline = reader.Duration("block-maker.reap-deadline", TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(10)),
            Timeouts = new ConsensusTimeouts(
                reader.Duration("consensus.timeout-propose", TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1)),
                reader.Duration("consensus.timeout-vote", TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1)),
                reader.Duration("consensus.timeout-per-round", TimeSpan.Zero, TimeSpan.FromMinutes(1))),
            StallLimit = reader.Duration("consensus.stall-limit", TimeSpan.FromSeconds(10), TimeSpan.FromDays(1)),
            SignerCheckHeights = (uint)reader.Number("consensus.signer-check-heights", 0, 100),
            DelegationSequence = (ulong)reader.Number("consensus.delegation-sequence", 0, long.MaxValue),
            VerifiesAllSignatures = reader.Flag("ledger.verify-all-signatures"),
            HistoryBytes = reader.Bytes("ledger.history-bytes", 0, 8L << 30),
            TreeBytes = reader.Bytes("ledger.tree-bytes", 64 << 10, 64L << 30),
            KeepBlocks = (ulong)reader.Number("ledger.keep-blocks", 0, long.MaxValue),
            Gc = GcSettings.From(reader),
            ChainWorkers = ChainWorkerSettings.From(reader),
            StateSync = StateSyncNodeSettings.From(reader),
            Backup = BackupSettings.From(reader),
            Genesis = ReadGenesis(reader),
            Mining = MiningSettings.From(reader),
            NewestRules = (reader.Flag("testing.trial-rules") ? ExecutionRules.Trial : ExecutionRules.Newest) - ReadMissingRules(reader),
        };
        SettingsRules.Check(settings, reader);
        return settings;
    }

    private static uint ReadMissingRules(SettingsReader reader) =>
        (uint)reader.Number("testing.missing-rules-versions", 0, ExecutionRules.Newest - 1);

    private static GenesisSettings ReadGenesis(SettingsReader reader)
    {
        var chainId = reader.Text("genesis.chain-id");
        if (chainId.Length > 0 && !GenesisFile.IsChainId(chainId))
            throw reader.Wrong("genesis.chain-id", chainId, $"{GenesisFile.ChainIdForm}, or nothing");
        var shortest = TimeSpan.FromMilliseconds(250);
        var settings = new GenesisSettings(chainId, (int)reader.Number("genesis.validators", 1, 100), new ChainParameters
        {
            BlockIntervalMs = (uint)reader.Duration("genesis.block-interval", shortest, TimeSpan.FromMinutes(10)).TotalMilliseconds,
            EmptyBlockIntervalMs = (uint)reader.Duration("genesis.empty-block-interval", shortest, TimeSpan.FromHours(1)).TotalMilliseconds,
            MaxBlockBytes = reader.Text("genesis.engine") == GenesisFile.WorkEngine ? MinedBlockBytes : BlockBytes,
            QuotaWindowHeights = (uint)reader.Number("genesis.quota-window-heights", 1, uint.MaxValue),
            QuotaActions = (uint)reader.Number("genesis.quota-actions", 1, uint.MaxValue),
            RegistrationWorkBits = ReadRegistrationPrice(reader),
            MaxRegistrations = (uint)reader.Number("genesis.max-registrations", 1, uint.MaxValue),
        })
        {
            RulesVersion = ExecutionRules.Newest - ReadMissingRules(reader),
            Governance = ReadGovernance(reader),
        };
        return GenesisOverrides.Apply(settings, reader);
    }

    private static uint ReadRegistrationPrice(SettingsReader reader)
    {
        const string Key = "genesis.registration-work-bits";
        const uint PublicBits = 22;
        if (!reader.Text(Key).Equals("auto", StringComparison.OrdinalIgnoreCase)) return (uint)reader.Number(Key, 0, 32);
        return PublicUrl.Read(reader) is null ? 0 : PublicBits;
    }

    private static GovernanceParameters? ReadGovernance(SettingsReader reader)
    {
        var preset = reader.OneOf("genesis.tokens", "development", "public", "none");
        var parameters = preset == "public" ? new GovernanceParameters() : GovernanceParameters.Development;
        var votingMs = ReadTime("genesis.voting-time", parameters.MinVotingMs) ?? parameters.VotingMs;
        var timelockMs = ReadTime("genesis.timelock", parameters.MinTimelockMs) ?? parameters.TimelockMs;
        return preset == "none" ? null : parameters with
        {
            VotingMs = votingMs,
            ExpeditedVotingMs = Math.Min(votingMs, parameters.ExpeditedVotingMs),
            TimelockMs = timelockMs,
        };

        ulong? ReadTime(string key, ulong floorMs) => reader.Text(key).Length == 0
            ? null
            : (ulong)reader.Duration(key, TimeSpan.FromMilliseconds(floorMs), TimeSpan.FromDays(30)).TotalMilliseconds;
    }
}
