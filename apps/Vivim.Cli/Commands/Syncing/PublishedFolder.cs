using Vivim.Cli.Keys;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Keeps what a person has published from this machine beside the keys, for a move without their operator:
/// <c>.published/PERSON/POST/CID</c>. Where a method takes a post, null stands for the profile.
/// </summary>
internal sealed class PublishedFolder(KeyStore keys, Did person)
{
    /// <summary>The largest file that is kept. Videos would otherwise fill the folder of the keys.</summary>
    public const int MaxFileBytes = 32 << 20;

    private readonly string root = Path.Combine(keys.Folder, ".published", $"{person.Identifier}");
    private ILookup<string, string>? paths;

    /// <summary>The posts that have copies here. They may be of any chain.</summary>
    public List<Hash256> ListPosts()
    {
        if (!Directory.Exists(root)) return [];
        var names = new DirectoryInfo(root).EnumerateDirectories().Select(folder => folder.Name);
        return [.. names.Where(IdArgument.IsId).Select(Hash256.FromHex)];
    }

    /// <summary>Stores a file of a post, unless it is there.</summary>
    public void Add(Hash256? post, Cid cid, byte[] bytes)
    {
        AccountFolder.CreatePrivate(keys.Folder, root, PathOf(post));
        var path = Path.Combine(PathOf(post), $"{cid}");
        if (!File.Exists(path)) DurableFile.Create(path, bytes, KeyStore.OwnerOnly);
    }

    /// <summary>Deletes the files of all revisions of a post.</summary>
    public void Remove(Hash256? post)
    {
        if (Directory.Exists(PathOf(post))) Directory.Delete(PathOf(post), recursive: true);
    }

    /// <summary>Opens an intact copy, or returns null. The first call lists the folder for all later ones.</summary>
    public Stream? TryOpen(Cid cid)
    {
        if (!Directory.Exists(root)) return null;
        paths ??= Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories).ToLookup(path => Path.GetFileName(path));
        var intact = paths[$"{cid}"].FirstOrDefault(path => AccountFolder.IsIntact(path, cid));
        return intact is null ? null : RegularFile.Open(intact);
    }

    private string PathOf(Hash256? post) => Path.Combine(root, post?.ToString() ?? "profile");
}
