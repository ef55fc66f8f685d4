using System.Globalization;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Storage.Networks;

/// <summary>The files of an operator's network folder, for the node and the command line. A lone node uses its data folder.</summary>
public sealed class OperatorFolder(string folder)
{
    /// <summary>The mode of a file that holds no secret.</summary>
    public const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    internal const string CeremonyMarkName = "CEREMONY";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The absolute path of the folder.</summary>
    public string FullPath { get; } = Path.GetFullPath(folder);

    public string Genesis => Path.Combine(FullPath, "genesis");

    public string Keys => Path.Combine(FullPath, "keys");

    public string OperatorKey => Path.Combine(Keys, "operator.key");

    /// <summary>Whether the keys are meant for a ceremony's genesis. A node must then never make a genesis of its own here.</summary>
    public bool IsForCeremony => File.Exists(CeremonyMark);

    private string CeremonyMark => Path.Combine(FullPath, CeremonyMarkName);

    /// <summary>Reads a key that is not a validator's. Makes it first if the file is absent.</summary>
    /// <inheritdoc cref="SigningKey.ReadFrom" path="/exception"/>
    public static SigningKey ReadOrCreateKey(string file)
    {
        if (File.Exists(file)) return SigningKey.ReadFrom(file);
        using var fresh = SigningKey.Generate();
        fresh.WriteTo(file);
        return SigningKey.ReadFrom(file);
    }

    /// <summary>The key file of the validator with this number, from 1.</summary>
    public string ValidatorKey(int number) => Path.Combine(Keys, number == 1 ? "validator.key" : $"validator-{number}.key");

    /// <summary>The file that takes the place of a retired validator's key. It holds the validator's did:key.</summary>
    public string RetiredMark(int number) => Path.ChangeExtension(ValidatorKey(number), "retired");

    /// <summary>The numbers of the validators whose key files exist, in ascending order.</summary>
    public IReadOnlyList<int> ValidatorNumbers() => NumbersOf("validator*.key", ValidatorKey);

    /// <summary>The numbers of the retired validators, in ascending order. Their key files may still exist.</summary>
    public IReadOnlyList<int> RetiredNumbers() => NumbersOf("validator*.retired", RetiredMark);

    /// <summary>Makes the folder of the keys, which only its owner may open.</summary>
    public void MakeKeyFolder()
    {
        Directory.CreateDirectory(Keys);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(Keys, OwnerOnly);
    }

    /// <summary>
    /// Makes a validator's key and its signer row. This is the only place that creates rows, and it does so before the key leaves memory.
    /// So a key file without a row has always lost its row. A crash in between leaves a harmless row without a key.
    /// </summary>
    /// <exception cref="IOException">The key file exists, or cannot be written.</exception>
    public PublicKey CreateValidator(int number, ISignerStore signers)
    {
        using var key = SigningKey.Generate();
        signers.Create(key.PublicKey, SignerRow.Initial);
        key.WriteTo(ValidatorKey(number));
        return key.PublicKey;
    }

    /// <summary>Prepares the operator key and validators for a new genesis. A second call keeps the keys of the first.</summary>
    /// <param name="validators">How many validators the folder must hold afterwards.</param>
    /// <returns>The validators' keys, by number.</returns>
    /// <exception cref="InvalidDataException">The folder has more validators, or a key that may have signed.</exception>
    public IReadOnlyList<PublicKey> PrepareKeys(int validators, ISignerStore signers)
    {
        if (ValidatorNumbers() is [.., var last] && last > validators)
            throw new InvalidDataException($"{ValidatorKey(last)} exists already: ask for {last} validators, or use an empty folder");
        var kept = ValidatorNumbers().ToDictionary(number => number, number => UnusedKey(ValidatorKey(number), signers));
        MakeKeyFolder();
        ReadOrCreateKey(OperatorKey).Dispose();
        return [.. Enumerable.Range(1, validators).Select(n => kept.TryGetValue(n, out var key) ? key : CreateValidator(n, signers))];
    }

    /// <summary>Sets <see cref="IsForCeremony"/>.</summary>
    public void MarkForCeremony()
    {
        if (!IsForCeremony) DurableFile.Create(CeremonyMark, "The genesis of this folder comes from `vivim genesis`.\n"u8, Readable);
    }

    private static PublicKey UnusedKey(string file, ISignerStore signers)
    {
        using var key = SigningKey.ReadFrom(file);
        return signers.Load(key.PublicKey) switch
        {
            { Version: 0 } => key.PublicKey,
            null => throw new InvalidDataException($"{file} has no signer row here, so it may have signed before: use an empty folder"),
            _ => throw new InvalidDataException($"{file} has signed on another chain: put back that genesis, or use an empty folder"),
        };
    }

    private List<int> NumbersOf(string pattern, Func<int, string> fileOf) => Directory.Exists(Keys)
        ? [.. Directory.EnumerateFiles(Keys, pattern).Select(file => NumberOf(file, fileOf)).Where(number => number > 0).Order()]
        : [];

    /// <summary>Returns 0 for a file that only resembles a validator's.</summary>
    private static int NumberOf(string file, Func<int, string> fileOf)
    {
        var digits = Path.GetFileNameWithoutExtension(file.AsSpan())["validator".Length..].TrimStart('-');
        var number = int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) ? parsed : 1;
        return fileOf(number) == file ? number : 0;
    }
}
