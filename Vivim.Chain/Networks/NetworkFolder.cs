using System.Security.Cryptography;
using Vivim.Actors.Parts;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Storage.Networks;

namespace Vivim.Chain.Networks;

/// <summary>What the nodes of a network's operator share.</summary>
/// <param name="Validators">The consensus keys, by number. A node without any only follows the chain.</param>
/// <param name="Operator">The did:key of the operator key.</param>
internal sealed record Network(GenesisFile Genesis, IReadOnlyList<SigningKey> Validators, Did Operator) : IDisposable
{
    /// <param name="place">For people: where the signer rows are.</param>
    /// <exception cref="StartException">A validator has no row there.</exception>
    public void RequireSignerRows(ISignerStore signers, string place)
    {
        if (Validators.FirstOrDefault(validator => signers.Load(validator.PublicKey) is null) is { } rowless)
            throw new StartException(
                $"the signer row of the validator {Did.OfKey(rowless.PublicKey)} is missing from {place}: "
                + "without it the key could sign twice; put the row back, or replace the validator's key");
    }

    /// <summary>
    /// Returns the network without the validators that have no signer row. Nothing records what they signed, so they must not sign again.
    /// Use this only for a restored node, which may have no rows. On any other node a missing row is a fault.
    /// </summary>
    /// <param name="silent">Those left out.</param>
    public Network OnlyWithRows(ISignerStore signers, out IReadOnlyList<PublicKey> silent)
    {
        var rows = Validators.ToLookup(validator => signers.Load(validator.PublicKey) is not null);
        silent = [.. rows[false].Select(validator => validator.PublicKey)];
        foreach (var validator in rows[false]) validator.Dispose();
        return this with { Validators = [.. rows[true]] };
    }

    public void Dispose()
    {
        foreach (var validator in Validators) validator.Dispose();
    }
}

/// <summary>
/// The folder with the genesis and the keys. A standalone node keeps them in its data folder. The nodes of a cluster share them, so that
/// any node can run any validator.
/// </summary>
internal sealed class NetworkFolder(string folder)
{
    private readonly OperatorFolder files = new(folder);

    public string GenesisFilePath => files.Genesis;

    public bool HasGenesis => File.Exists(GenesisFilePath);

    /// <summary>
    /// Makes genesis, keys and signer rows. The genesis is written last: a start that was cut short before it is a first start again.
    /// </summary>
    /// <exception cref="StartException">The folder cannot be used, or waits for the genesis of a ceremony.</exception>
    public void Create(GenesisSettings settings, ISignerStore signers, TimeProvider clock)
    {
        if (files.IsForCeremony) throw GenesisMissing();
        var validators = Guarded(() => files.PrepareKeys(settings.Validators, signers));
        DurableFile.Create(GenesisFilePath, NewGenesis(settings, validators, clock).ToJson(), OperatorFolder.Readable);
    }

    /// <summary>Makes keys and signer rows for a genesis that several operators will build together.</summary>
    /// <returns>The validators' keys, by number.</returns>
    /// <exception cref="StartException">The folder cannot be used, or has a genesis.</exception>
    public IReadOnlyList<PublicKey> PrepareForCeremony(int validators, ISignerStore signers) => Guarded(() =>
    {
        if (HasGenesis) throw new StartException($"{GenesisFilePath} exists already: a new network needs an empty folder");
        var keys = files.PrepareKeys(validators, signers);
        files.MarkForCeremony();
        return keys;
    });

    /// <summary>Makes a validator's key and signer row, for the authorities to add. It takes the number of a lost key first.</summary>
    /// <returns>Its number and key.</returns>
    /// <exception cref="StartException">The folder has no genesis, or cannot be used.</exception>
    public (int Number, PublicKey Key) AddValidator(ISignerStore signers) => Guarded(() =>
    {
        ReadGenesis();
        files.MakeKeyFolder();
        var number = FirstFreeNumber();
        return (number, files.CreateValidator(number, signers));
    });

    /// <summary>
    /// Refuses a folder that has lost a validator's key, and would otherwise pass for one that never had it. The signer rows show which
    /// validators are this operator's. The check counts keys, because the row of a replaced key stays behind.
    /// </summary>
    /// <param name="validators">The validators of the genesis, or of a later height. Null stands for those of the genesis.</param>
    /// <exception cref="StartException">More of the validators have signer rows than the folder has keys.</exception>
    public void RequireKeys(ISignerStore signers, ValidatorSet? validators = null)
    {
        var set = validators ?? ReadGenesis().ValidatorSet;
        var own = Enumerable.Range(0, set.Count).Count(index => signers.Load(set[index].Key) is not null);
        if (own > Guarded(files.ValidatorNumbers).Count) throw KeyMissing(files.ValidatorKey(FirstFreeNumber()));
    }

    /// <summary>Reads the genesis, the validators' keys and whose the operator's is.</summary>
    /// <param name="isRestored">
    /// Whether the node was restored from a backup, which holds no private keys. If so, missing validator keys are skipped and a new
    /// operator key is created.
    /// </param>
    /// <param name="mayWrite">Whether a folder without validators gets an operator key if it has none.</param>
    /// <exception cref="StartException">They are missing, damaged, or not of this version's kind.</exception>
    public Network Read(GenesisSettings settings, bool isRestored = false, bool mayWrite = false)
    {
        var genesis = ReadGenesis();
        var numbers = Guarded(files.ValidatorNumbers);
        if (!isRestored && numbers is [.., var last] && last > numbers.Count) throw KeyMissing(files.ValidatorKey(FirstFreeNumber()));
        // The setting describes a genesis that this operator has made alone, and says nothing about one with other operators.
        var isOwnChain = !files.IsForCeremony && numbers.Count >= genesis.Validators.Count;
        if (isOwnChain && settings.Validators > 1 && settings.Validators != genesis.Validators.Count)
            throw new StartException(
                $"{GenesisFilePath} names {genesis.Validators.Count} validators, not {settings.Validators}: "
                + "--validators counts at a first start only; leave it out, or start with another --data");
        if (isRestored || (mayWrite && numbers.Count == 0 && !File.Exists(files.OperatorKey))) Guarded(CreateOperatorKey).Dispose();
        if (numbers.Count == 0 && !File.Exists(files.OperatorKey))
            throw new StartException($"the key {files.OperatorKey} is missing: run `init` once for the cluster, or put it back");
        var validators = numbers.Select(number => Key(files.ValidatorKey(number))).ToList();
        using var operatorKey = Key(files.OperatorKey);
        return new Network(genesis, validators, Did.OfKey(operatorKey.PublicKey));
    }

    private static StartException KeyMissing(string file) => new($"the key {file} is missing: put it back from a copy");

    private StartException GenesisMissing() => new(
        $"the genesis {GenesisFilePath} is missing: " + (files.IsForCeremony
            ? $"when all operators have signed it, run: vivim genesis check --install {files.FullPath}"
            : "run `init` once for the cluster, or put it back"));

    private int FirstFreeNumber() => Enumerable.Range(1, int.MaxValue).First(number => !File.Exists(files.ValidatorKey(number)));

    private SigningKey CreateOperatorKey()
    {
        files.MakeKeyFolder();
        return OperatorFolder.ReadOrCreateKey(files.OperatorKey);
    }

    private T Guarded<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new StartException($"the folder {files.FullPath} cannot be used: {e.Message}");
        }
    }

    private GenesisFile ReadGenesis()
    {
        try
        {
            return GenesisFile.FromJson(RegularFile.Read(GenesisFilePath, GenesisFile.MaxSize));
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw GenesisMissing();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"the genesis {GenesisFilePath} cannot be read: {e.Message.TrimEnd('.')}");
        }
        catch (InvalidDataException e)
        {
            throw new StartException($"{GenesisFilePath}: {e.Message}");
        }
    }

    private static SigningKey Key(string file)
    {
        if (!File.Exists(file)) throw KeyMissing(file);
        try
        {
            return SigningKey.ReadFrom(file);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new StartException(e.Message);
        }
    }

    private static GenesisFile NewGenesis(GenesisSettings settings, IEnumerable<PublicKey> validators, TimeProvider clock) => new()
    {
        ChainId = settings.ChainId.Length > 0
            ? settings.ChainId
            : $"vivim-dev-{RandomNumberGenerator.GetString("abcdefghijkmnpqrstuvwxyz23456789", 4)}",
        Time = clock.GetUtcNow().ToUnixTimeMilliseconds(),
        RulesVersion = ExecutionRules.Newest,
        Validators = [.. validators.Select(key => new GenesisValidator(Did.OfKey(key).ToString(), 1))],
        Parameters = settings.Parameters,
    };
}
