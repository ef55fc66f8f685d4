using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Vivim.Actors.Parts;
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
internal sealed record Network(GenesisFile Genesis, ImmutableSortedDictionary<int, SigningKey> Validators, Did Operator) : IDisposable
{
    /// <summary>The validators that make blocks. Those of a mined chain only vote on proposals.</summary>
    public ImmutableSortedDictionary<int, SigningKey> Proposers => Genesis.Work is null ? Validators : Validators.Clear();

    /// <param name="place">For people: where the signer rows are.</param>
    /// <exception cref="StartException">A validator has no row there.</exception>
    public void RequireSignerRows(ISignerStore signers, string place)
    {
        if (Validators.Values.FirstOrDefault(validator => signers.Load(validator.PublicKey) is null) is { } rowless)
            throw new StartException(
                $"the signer row of the validator {Did.OfKey(rowless.PublicKey)} is missing from {place}: "
                + "without it the key could sign twice; put the row back, make a new one with: init --recover-validator, "
                + $"or give the key up with: init --retire-validator {Did.OfKey(rowless.PublicKey)}");
    }

    /// <summary>Refuses a node that is the home of a validator which it cannot run.</summary>
    /// <exception cref="StartException">The network has no key of one of these numbers.</exception>
    public void RequireHomes(IEnumerable<int> homeOf)
    {
        if (homeOf.Except(Validators.Keys).ToList() is [var keyless, ..])
            throw new StartException(
                $"vivim.cluster.home-of names validator {keyless}, whose key is retired or is not in the network folder: "
                + "take the number out, or copy the key there");
    }

    /// <summary>
    /// Returns the network without the validators that have no signer row. Nothing records what they signed, so they must not sign again.
    /// Use this only for a restored node, which may have no rows. On any other node a missing row is a fault.
    /// </summary>
    /// <param name="silent">Those left out.</param>
    public Network OnlyWithRows(ISignerStore signers, out IReadOnlyList<PublicKey> silent)
    {
        var rowless = Validators.Where(validator => signers.Load(validator.Value.PublicKey) is null).ToList();
        silent = [.. rowless.Select(validator => validator.Value.PublicKey)];
        foreach (var validator in rowless) validator.Value.Dispose();
        return this with { Validators = Validators.RemoveRange(rowless.Select(validator => validator.Key)) };
    }

    public void Dispose()
    {
        foreach (var validator in Validators.Values) validator.Dispose();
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

    /// <summary>Makes a validator's key and signer row, for the authorities to add.</summary>
    /// <returns>Its number and key.</returns>
    /// <exception cref="StartException">The folder has no genesis, or cannot be used.</exception>
    public (int Number, PublicKey Key) AddValidator(ISignerStore signers) => Guarded(() =>
    {
        ReadGenesis();
        // Otherwise the new key would take the number of a lost one.
        if (LostValidators(signers) is [var lost, ..]) throw KeyMissing($"{Did.OfKey(lost)}");
        RequireNoGap();
        files.MakeKeyFolder();
        var number = FirstFreeNumber();
        return (number, files.CreateValidator(number, signers));
    });

    /// <summary>
    /// Marks a validator as retired, so that nodes neither run it nor miss its key. It deletes nothing, so the step can be undone.
    /// A validator without a key file takes the first free number, which its lost key has left.
    /// </summary>
    /// <returns>The mark's path.</returns>
    /// <exception cref="StartException">The validator is not this operator's, or the folder cannot be used.</exception>
    public string RetireValidator(PublicKey validator, ISignerStore signers) => Guarded(() =>
    {
        ReadGenesis();
        var known = KnownValidators();
        var number = known.Find(one => one.Key == validator).Number;
        var lost = LostValidators(signers);
        var own = known.Select(one => one.Key).Concat(lost).Select(key => Did.OfKey(key));
        // If a key is lost together with its row, only the gap among the numbers tells of the validator.
        if (number == 0 && (lost.Count > 0 ? !lost.Contains(validator) : !HasGap()))
            throw new StartException(
                $"{Did.OfKey(validator)} has neither a key nor a signer row here; "
                + $"this operator's validators are: {string.Join(", ", own)}");
        var mark = files.RetiredMark(number > 0 ? number : FirstFreeNumber());
        if (!File.Exists(mark)) DurableFile.Create(mark, Encoding.ASCII.GetBytes($"{Did.OfKey(validator)}\n"), OperatorFolder.Readable);
        return mark;
    });

    /// <summary>Makes an operator key if the folder has none. Nothing on the chain depends on that key.</summary>
    /// <returns>Whether the key is new.</returns>
    /// <exception cref="StartException">The folder cannot be used.</exception>
    public bool EnsureOperatorKey()
    {
        if (File.Exists(files.OperatorKey)) return false;
        Guarded(CreateOperatorKey).Dispose();
        return true;
    }

    /// <summary>
    /// Refuses a folder that has lost a validator's key, and would otherwise pass for one that never had it. The signer rows show which
    /// validators are this operator's.
    /// </summary>
    /// <param name="validators">The validators of the genesis, or of a later height. Null stands for those of the genesis.</param>
    /// <exception cref="StartException">One of the validators has a signer row but no key, and is not retired.</exception>
    public void RequireKeys(ISignerStore signers, ValidatorSet? validators = null)
    {
        var set = validators ?? ReadGenesis().ValidatorSet;
        // A row outside the set and without a gap may be that of a key which is yet to be copied to this machine.
        if (LostValidators(signers).FindAll(key => set.IndexOf(key) >= 0 || HasGap()) is [var lost, ..])
            throw KeyMissing($"{Did.OfKey(lost)}");
    }

    /// <summary>Returns the genesis, if the folder has the key of a validator that is not retired.</summary>
    /// <exception cref="StartException">It has no such key, or no genesis.</exception>
    public GenesisFile RequireValidators() => HasGenesis && Guarded(() => files.ValidatorNumbers().Except(files.RetiredNumbers()).Any())
        ? ReadGenesis()
        : throw new StartException(
            $"{files.FullPath} has no {(HasGenesis ? "validator's key" : "genesis")}: "
            + "name the node's --data or --config, and restore its keys first (vivim backup restore --keys)");

    /// <summary>The validators that are marked as retired.</summary>
    /// <exception cref="StartException">A mark is damaged, or hides the key of another validator.</exception>
    public IEnumerable<PublicKey> RetiredValidators() => Guarded(() => files.RetiredNumbers().Select(RetiredKey).ToList());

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
        var retired = Guarded(files.RetiredNumbers);
        var numbers = Guarded(files.ValidatorNumbers).Union(retired).Order().ToList();
        if (!isRestored) RequireNoGap();
        // The setting describes a genesis that this operator has made alone, and says nothing about one with other operators.
        var isOwnChain = !files.IsForCeremony && numbers.Count >= genesis.Validators.Count;
        if (isOwnChain && settings.Validators > 1 && settings.Validators != genesis.Validators.Count)
            throw new StartException(
                $"{GenesisFilePath} names {genesis.Validators.Count} validators, not {settings.Validators}: "
                + "--validators counts at a first start only; leave it out, or start with another --data");
        if (settings.Work is not null && genesis.Work is null)
            throw new StartException(
                $"{GenesisFilePath} has the engine '{genesis.Engine}', which no chain can change: "
                + "--engine counts at a first start only; leave it out, or start with another --data");
        if (isRestored || (mayWrite && numbers.Count == 0)) EnsureOperatorKey();
        if (!File.Exists(files.OperatorKey))
            throw new StartException(
                $"the key {files.OperatorKey} is missing: put it back, or put a new key there; in a cluster, `init` makes one");
        var validators = numbers.Except(retired).ToImmutableSortedDictionary(number => number, number => Key(files.ValidatorKey(number)));
        using var operatorKey = Key(files.OperatorKey);
        return new Network(genesis, validators, Did.OfKey(operatorKey.PublicKey));
    }

    /// <exception cref="StartException">It is missing or damaged.</exception>
    public GenesisFile ReadGenesis()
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

    private void RequireNoGap()
    {
        if (HasGap()) throw KeyMissing("DID");
    }

    /// <summary>The validators that have a signer row, but neither a key file nor a mark.</summary>
    private List<PublicKey> LostValidators(ISignerStore signers) =>
        [.. signers.Keys().Except(Guarded(KnownValidators).Select(known => known.Key))];

    private bool HasGap() => Guarded(KnownValidators).Exists(known => known.Number > FirstFreeNumber());

    private StartException KeyMissing(string validator) => new(
        $"the key {files.ValidatorKey(FirstFreeNumber())} is missing: put it back from a copy, "
        + $"or give it up with: init --retire-validator {validator}");

    private StartException GenesisMissing() => new(
        $"the genesis {GenesisFilePath} is missing: " + (files.IsForCeremony
            ? $"when all operators have signed it, run: vivim genesis check --install {files.FullPath}"
            : "run `init` once for the cluster, or put it back"));

    private int FirstFreeNumber() => Enumerable.Range(1, int.MaxValue)
        .First(number => !File.Exists(files.ValidatorKey(number)) && !File.Exists(files.RetiredMark(number)));

    /// <summary>The validators that have a key file or are retired.</summary>
    private List<(int Number, PublicKey Key)> KnownValidators()
    {
        var retired = files.RetiredNumbers();
        return [.. retired.Select(n => (n, RetiredKey(n))), .. files.ValidatorNumbers().Except(retired).Select(n => (n, HeldKey(n)))];
    }

    private PublicKey RetiredKey(int number)
    {
        var mark = files.RetiredMark(number);
        if (!Did.TryParseKey(RegularFile.ReadText(mark, maxBytes: 2 * Did.MaxLength).Trim(), out var key))
            throw new InvalidDataException($"{mark} must hold a validator's did:key");
        return !File.Exists(files.ValidatorKey(number)) || HeldKey(number) == key
            ? key
            : throw new InvalidDataException($"{mark} would hide the key of another validator: remove the mark, and retire again");
    }

    private PublicKey HeldKey(int number)
    {
        using var key = Key(files.ValidatorKey(number));
        return key.PublicKey;
    }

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

    private static SigningKey Key(string file)
    {
        if (!File.Exists(file)) throw new StartException($"the key {file} is missing: put it back from a copy");
        try
        {
            return SigningKey.ReadFrom(file);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new StartException(e.Message);
        }
    }

    private static GenesisFile NewGenesis(GenesisSettings settings, IReadOnlyList<PublicKey> validators, TimeProvider clock) => new()
    {
        ChainId = settings.ChainId.Length > 0
            ? settings.ChainId
            : $"vivim-dev-{RandomNumberGenerator.GetString("abcdefghijkmnpqrstuvwxyz23456789", 4)}",
        Time = clock.GetUtcNow().ToUnixTimeMilliseconds(),
        RulesVersion = settings.RulesVersion,
        Validators = [.. validators.Select(key => new GenesisValidator(Did.OfKey(key).ToString(), 1))],
        VotingPower = settings.VotingPower,
        Parameters = settings.Parameters,
        Tokens = settings.Allocate(validators),
        Engine = settings.Work is null ? GenesisFile.BftEngine : GenesisFile.WorkEngine,
        Work = settings.Work?.Calibrate(settings.Parameters.BlockIntervalMs, clock),
    };
}
