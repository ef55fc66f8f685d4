using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Networks;

namespace Vivim.Storage.Backups;

/// <summary>
/// What a node needs beside its data: the keys, certificates, genesis and peers of a network folder.
/// It never holds signer rows.
/// </summary>
public sealed class KeyArchive
{
    internal const int MaxBytes = 2 << 20;

    private const int MaxFiles = 10_000;
    private const int MaxNameBytes = 512;
    private const UnixFileMode Secret = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly string[] Folders = ["keys", "tls"];
    private static readonly string[] PublicFiles = [BackupFolder.Genesis, PeerFile.Name, OperatorFolder.CeremonyMarkName];

    private readonly SortedDictionary<string, byte[]> files;

    private KeyArchive(SortedDictionary<string, byte[]> files, IReadOnlyList<string> validators, bool isShared)
    {
        this.files = files;
        Validators = validators;
        IsShared = isShared;
        Genesis = GenesisFile.FromJson(files.GetValueOrDefault(BackupFolder.Genesis, []));
    }

    /// <summary>The genesis of the keys' chain.</summary>
    public GenesisFile Genesis { get; }

    /// <summary>The did:keys of the validators that are not retired.</summary>
    public IReadOnlyList<string> Validators { get; }

    /// <summary>Whether the files belong in a network folder apart from the data folder, as a cluster's do.</summary>
    public bool IsShared { get; }

    /// <summary>The files' paths in their folder, with forward slashes.</summary>
    public IReadOnlyCollection<string> Names => files.Keys;

    /// <summary>Reads the keys of a node, which may lie in two folders.</summary>
    /// <param name="data">The node's data folder, or null for the shared folder alone.</param>
    /// <param name="places">Where the node finds its secrets, or null if that is unknown.</param>
    /// <inheritdoc cref="Collect(OperatorFolder, bool, IReadOnlyDictionary{string, string})" path="/exception"/>
    public static KeyArchive Collect(string network, string? data, KeyPlaces? places)
    {
        var folder = new OperatorFolder(network);
        var peerKeys = new Dictionary<string, string>();
        if (data is not null && places is not null)
        {
            // Under the node's name it can lie in the shared folder, where no other node takes it for its own.
            peerKeys[PeerFile.KeyName(places.Node)] = Path.Combine(new OperatorFolder(data).Keys, PeerFile.KeyName(null));
        }

        var isShared = data is null || new OperatorFolder(data).Keys != folder.Keys;
        return Collect(folder, isShared, peerKeys);
    }

    /// <summary>Reads a folder. It takes no lock, so the node may run.</summary>
    /// <param name="peerKeys">Key files from the nodes' own data folders, by the names that they get in keys/.</param>
    /// <exception cref="BackupException">The folder has no genesis or no keys.</exception>
    /// <exception cref="InvalidDataException">A key or the genesis is damaged.</exception>
    public static KeyArchive Collect(OperatorFolder folder, bool isShared, IReadOnlyDictionary<string, string> peerKeys)
    {
        if (!File.Exists(folder.Genesis) || !Directory.Exists(folder.Keys))
        {
            throw new BackupException(
                BackupProblem.FolderUnusable,
                $"{folder.FullPath} has no genesis and keys/ that you can read: "
                + "name a node's folder with --data, or a cluster's shared folder with --network");
        }

        var paths = Folders.SelectMany(name => ListNames(folder, name)).Concat(PublicFiles).Where(IsAllowed)
            .ToDictionary(name => name, name => Path.Combine(folder.FullPath, name));
        foreach (var (name, path) in peerKeys) paths.TryAdd($"keys/{name}", path);

        var contents = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var (name, path) in paths.Where(file => File.Exists(file.Value)))
        {
            contents[name] = RegularFile.Read(path, MaxBytes);
        }

        var validators = folder.ValidatorNumbers().Except(folder.RetiredNumbers()).Select(folder.ValidatorKey);
        var archive = new KeyArchive(contents, [.. validators.Select(ReadDid)], isShared);

        // What a restore would refuse must fail now, while the keys still exist.
        return FromBytes(archive.ToBytes());
    }

    /// <summary>Adds the files that only an earlier archive has. A dying disk may have lost them before this one was read.</summary>
    internal KeyArchive Complete(KeyArchive earlier)
    {
        var all = new SortedDictionary<string, byte[]>(files, StringComparer.Ordinal);
        foreach (var (name, content) in earlier.files) all.TryAdd(name, content);
        return new KeyArchive(all, [.. Validators.Union(earlier.Validators)], IsShared);
    }

    /// <summary>Refuses a folder that belongs to another chain, or to another operator of this one.</summary>
    /// <exception cref="BackupException">It does.</exception>
    public void RequireFits(string target)
    {
        var folder = new OperatorFolder(target);
        if (File.Exists(folder.Genesis)
            && GenesisFile.FromJson(RegularFile.Read(folder.Genesis, GenesisFile.MaxSize)).Hash != Genesis.Hash)
        {
            throw new BackupException(
                BackupProblem.WrongNetwork,
                $"{folder.Genesis} is not the genesis of these keys' chain {Genesis.ChainId}: name an empty folder");
        }

        var other = ListChanged(target).FirstOrDefault(name => name.StartsWith("keys/validator", StringComparison.Ordinal));
        if (other is not null)
        {
            throw new BackupException(
                BackupProblem.TargetNotEmpty,
                $"{Path.Combine(target, other)} differs from the exported one: name an empty folder, "
                + "or move that file away if it is damaged");
        }
    }

    /// <summary>Lists the files that a folder has with another content.</summary>
    public IEnumerable<string> ListChanged(string target) => Names.Where(name =>
        Path.Combine(target, name) is var path
        && File.Exists(path)
        && !RegularFile.Read(path, MaxBytes).AsSpan().SequenceEqual(files[name]));

    /// <summary>Writes the files that a folder lacks, and overwrites nothing.</summary>
    /// <returns>Their names.</returns>
    /// <exception cref="BackupException">See <see cref="RequireFits"/>.</exception>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    public IReadOnlyList<string> WriteMissing(string target)
    {
        RequireFits(target);
        Directory.CreateDirectory(target);

        // The genesis sorts before the keys, so no node founds a new chain on a half-written folder.
        var missing = Names.Where(name => !File.Exists(Path.Combine(target, name))).ToList();
        foreach (var name in missing)
        {
            var path = Path.Combine(target, name);
            var parent = Path.GetDirectoryName(path)!;
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(parent);
            else Directory.CreateDirectory(parent, Secret | UnixFileMode.UserExecute);

            DurableFile.Create(path, files[name], PublicFiles.Contains(name) ? OperatorFolder.Readable : Secret);
        }

        if (missing.Count > 0) DurableFile.SyncFolder(target);
        return missing;
    }

    /// <summary>Decodes the plaintext of a file of exported keys.</summary>
    /// <exception cref="InvalidDataException">It has no genesis, or a file that does not belong there.</exception>
    /// <exception cref="MalformedException">It is no archive.</exception>
    public static KeyArchive FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes) throw new InvalidDataException($"keys/ and tls/ have more than {MaxBytes} bytes");

        var reader = new CanonicalReader(bytes);
        var isShared = reader.U8() != 0;
        var validators = new string[reader.Count(MaxFiles, minimumSize: 4)];
        for (var i = 0; i < validators.Length; i++) validators[i] = reader.Text(Did.MaxLength);

        var contents = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        for (var left = reader.Count(MaxFiles, minimumSize: 8); left > 0; left--)
        {
            var name = reader.Text(MaxNameBytes);
            if (!IsAllowed(name)) throw new InvalidDataException($"'{name}' does not belong among a node's keys");

            contents[name] = reader.Bytes(MaxBytes).ToArray();
        }

        reader.End();
        return new KeyArchive(contents, validators, isShared);
    }

    /// <summary>Encodes the archive. These bytes are the secrets themselves.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().U8(IsShared ? (byte)1 : (byte)0).U32((uint)Validators.Count);
        foreach (var validator in Validators) writer.Text(validator);

        writer.U32((uint)files.Count);
        foreach (var (name, content) in files) writer.Text(name).Bytes(content);
        return writer.ToArray();
    }

    /// <summary>A leading dot marks an unfinished file. An operator may have put a copy of signer.db beside the keys.</summary>
    private static bool IsAllowed(string name) => name.Split('/', '\\') is [var folder, [not '.', ..] file]
        ? Folders.Contains(folder) && !file.StartsWith("signer.db", StringComparison.Ordinal) && !file.Any(char.IsControl)
        : PublicFiles.Contains(name);

    private static IEnumerable<string> ListNames(OperatorFolder folder, string subfolder)
    {
        var path = Path.Combine(folder.FullPath, subfolder);
        return Directory.Exists(path)
            ? FolderEntries.List(path).Where(File.Exists).Select(file => $"{subfolder}/{Path.GetFileName(file)}")
            : [];
    }

    private static string ReadDid(string keyFile)
    {
        using var key = SigningKey.ReadFrom(keyFile);
        return Did.OfKey(key.PublicKey).ToString();
    }
}
