using Vivim.Cli.Output;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Peers;
using Vivim.Storage.Networks;

namespace Vivim.Cli.Founding;

/// <summary>The folder that the founding operators pass around. It holds no secret, and none of its files is trusted.</summary>
internal sealed class CeremonyFolder(string folder)
{
    private const string EntrySuffix = ".entry.json";
    private const string SignatureSuffix = ".signature.json";

    public string FullPath => Path.GetFullPath(folder);

    /// <summary>It is not named as a node's genesis is, so that no node starts on a copy of the folder before all have signed.</summary>
    public string GenesisPath => Path.Combine(folder, "genesis.json");

    private string DraftPath => Path.Combine(folder, "draft.json");

    /// <summary>Reads a file of a ceremony.</summary>
    /// <exception cref="CommandFailedException">It cannot be read, or has the wrong form.</exception>
    public static T Read<T>(string file, int maxBytes, Func<ReadOnlySpan<byte>, T> parse)
    {
        try
        {
            return parse(RegularFile.Read(file, maxBytes));
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new CommandFailedException("BAD_CEREMONY_FILE", $"{file} cannot be used: {e.Message}", e);
        }
    }

    /// <summary>Writes a file that a repeated step makes again. It replaces a link, and never writes through one.</summary>
    /// <returns>The file's path.</returns>
    public static string Replace(string file, ReadOnlySpan<byte> content)
    {
        File.Delete(file);
        DurableFile.Create(file, content, OperatorFolder.Readable);
        return file;
    }

    public string WriteDraft(GenesisDraft draft)
    {
        Directory.CreateDirectory(folder);
        OutputFile.Write(new FileInfo(DraftPath), draft.ToJson());
        return DraftPath;
    }

    public GenesisDraft ReadDraft()
    {
        if (!Path.Exists(DraftPath))
            throw new CommandFailedException(
                "DRAFT_NOT_FOUND", $"there is no {DraftPath}: name its folder with --ceremony, or begin with: vivim genesis init CHAIN-ID");
        var draft = Read(DraftPath, GenesisDraft.MaxSize, GenesisDraft.FromJson);
        return draft.RulesVersion is > 0 and <= ExecutionRules.Newest
            ? draft
            : throw new CommandFailedException(
                "BAD_CEREMONY_FILE", $"{DraftPath} has rulesVersion {draft.RulesVersion}; this program knows 1 to {ExecutionRules.Newest}");
    }

    /// <summary>The entry in the file of this operator's name, or null.</summary>
    public GenesisEntry? ReadEntry(string name) =>
        Path.Exists(EntryPath(name)) ? Read(EntryPath(name), GenesisEntry.MaxSize, GenesisEntry.FromJson) : null;

    public string EntryPath(string name) => Path.Combine(folder, name + EntrySuffix);

    public Ceremony ReadCeremony() => new(ReadDraft(), ReadAll(EntrySuffix, GenesisEntry.MaxSize, GenesisEntry.FromJson));

    public string WriteGenesis(GenesisFile genesis, byte[] peers)
    {
        Replace(Path.Combine(folder, PeerFile.Name), peers);
        return Replace(GenesisPath, genesis.ToJson());
    }

    public GenesisFile ReadGenesis() => Path.Exists(GenesisPath)
        ? Read(GenesisPath, GenesisFile.MaxSize, GenesisFile.FromJson)
        : throw new CommandFailedException("GENESIS_NOT_FOUND", $"there is no {GenesisPath}: make it with: vivim genesis build");

    public string WriteSignature(string name, GenesisSignature signature) =>
        Replace(Path.Combine(folder, name + SignatureSuffix), signature.ToJson());

    public IReadOnlyList<(string File, GenesisSignature Signature)> ReadSignatures() =>
        ReadAll(SignatureSuffix, GenesisSignature.MaxSize, GenesisSignature.FromJson);

    private List<(string File, T Content)> ReadAll<T>(string suffix, int maxBytes, Func<ReadOnlySpan<byte>, T> parse)
    {
        var files = FolderEntries.List(folder, $"*{suffix}").Take(ValidatorSet.MaxValidators + 1).ToList();
        return files.Count <= ValidatorSet.MaxValidators
            ? [.. files.Order(StringComparer.Ordinal).Select(file => (Path.GetFileName(file), Read(file, maxBytes, parse)))]
            : throw new CommandFailedException("BAD_CEREMONY_FILE", $"{folder} has more than {ValidatorSet.MaxValidators} files *{suffix}");
    }
}
