using Vivim.Protocol;

namespace Vivim.Storage.Content;

/// <summary>Where content lies in a data folder or a backup.</summary>
/// <param name="Root">The data folder or the backup.</param>
public sealed record ContentFolder(string Root)
{
    /// <summary>The name of the database.</summary>
    public const string DatabaseName = "content.db";

    /// <summary>The name of the folder that holds all other content.</summary>
    public const string Name = "content";

    /// <summary>The path of the <see cref="ContentDatabase"/>.</summary>
    public string Database => Path.Combine(Root, DatabaseName);

    /// <summary>The folder of the <see cref="FileStore"/>.</summary>
    public string Files => Path.Combine(Root, Name, "files");

    /// <summary>The folder of the uploads' part files.</summary>
    public string Uploads => Path.Combine(Root, Name, "uploads");

    /// <summary>The folder of the part files that this node is copying from other nodes.</summary>
    public string Copies => Path.Combine(Root, Name, "copies");

    /// <summary>The folder of the copies of other operators' public files. It may be emptied at any time.</summary>
    public string Cache => Path.Combine(Root, Name, "cache");

    /// <summary>The file that names the <see cref="ClaimTable"/> which holds the pins of these files.</summary>
    public string PinsId => Path.Combine(Root, Name, "pins-id");

    /// <summary>Records the id of a table of claims, unless another id is recorded.</summary>
    /// <param name="isForced">Whether to replace another id too.</param>
    /// <returns>Whether this id is recorded now.</returns>
    public bool Adopt(string id, bool isForced)
    {
        if (ReadPinsId() is { } known && (known == id || !isForced)) return known == id;
        File.Delete(PinsId);
        DurableFile.Create(PinsId, System.Text.Encoding.ASCII.GetBytes(id), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return true;
    }

    /// <summary>The recorded id, or null.</summary>
    public string? ReadPinsId() => File.Exists(PinsId) ? RegularFile.ReadText(PinsId, maxBytes: 64) : null;

    /// <summary>Durably creates the folders that are missing.</summary>
    public void Create()
    {
        string[] folders = [Files, Uploads, Copies];
        if (folders.All(Directory.Exists)) return;
        foreach (var folder in folders) Directory.CreateDirectory(folder);
        DurableFile.SyncFolder(Path.Combine(Root, Name));
        DurableFile.SyncFolder(Root);
    }
}
