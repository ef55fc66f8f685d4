using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>Makes named copies of the files that an export has under their CIDs.</summary>
/// <param name="stored">Those files. Each is checked.</param>
internal sealed class FileCopier(AccountFolder folder, IReadOnlySet<Cid> stored, CopyNames names, List<string> lacks)
{
    private readonly Dictionary<(Cid File, ByteString? Key), string?> paths = [];

    /// <summary>Reads a small file, or returns null.</summary>
    public byte[]? Read(Cid cid, int maxBytes) =>
        stored.Contains(cid) && folder.FileOf(cid) is var file && file.Length <= maxBytes
            ? RegularFile.Read(file.FullName, maxBytes)
            : null;

    /// <summary>Returns the file with the path of its copy. A file that is used again keeps its first name.</summary>
    /// <param name="start">See <see cref="CopyNames.NameFile"/>.</param>
    /// <param name="key">Decrypts the file of a message.</param>
    public CopiedFile Copy(CopiedFile file, string start, ByteString? key = null)
    {
        if (!Cid.TryParse(file.Cid, out var cid) || !stored.Contains(cid)) return file;
        if (!paths.TryGetValue((cid, key), out var path))
        {
            path = TryWrite(cid, names.NameFile(start, file), key);
            paths[(cid, key)] = path;
        }

        return file with { Path = path };
    }

    private string? TryWrite(Cid cid, string path, ByteString? key)
    {
        using var source = RegularFile.Open(folder.FileOf(cid).FullName);
        try
        {
            folder.Write(path, key is null ? source.CopyTo : target => FileCipher.Decrypt(key.Span, source, target));
            return path;
        }
        catch (MalformedException e)
        {
            lacks.Add($"a readable copy of {cid}: {e.Message}");
            return null;
        }
    }
}
