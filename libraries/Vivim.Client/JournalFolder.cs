using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Client;

/// <summary>The entries of one chain, each in a file <c>PERSON/NAME</c> that only its owner can read.</summary>
internal sealed class JournalFolder(string root, Action<string> onWarning)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Finds the person of a key that an entry names, since a chain that has gone back may not know the key.</summary>
    public Did? FindPerson(PublicKey key) => ListFolder(root, "*")
        .SelectMany(person => ListFolder(person, $"*-{key}*"))
        .Select(path => Read(path)?.Person)
        .FirstOrDefault(person => person is not null);

    /// <summary>Reads a person's entries, oldest first.</summary>
    public List<JournalEntry> List(Did person) =>
        [.. ListFolder(Locate(person), "*").Select(Read).OfType<JournalEntry>().OrderBy(entry => entry.TimeMs)];

    public void Write(JournalEntry entry)
    {
        var folder = Locate(entry.Person);
        CreatePrivate(Path.GetFullPath(folder));
        var next = Path.Combine(folder, $".{Guid.NewGuid():n}");
        DurableFile.Create(next, entry.ToBytes(), OwnerOnly);
        File.Move(next, Path.Combine(folder, entry.Name), overwrite: true);
        DurableFile.SyncFolder(folder);
    }

    public void Remove(Did person, string name)
    {
        if (Directory.Exists(Locate(person))) File.Delete(Path.Combine(Locate(person), name));
    }

    /// <summary>Removes an entry, unless a later action has replaced it since it was read.</summary>
    public void Remove(JournalEntry entry)
    {
        var present = Read(Path.Combine(Locate(entry.Person), entry.Name));
        if (present?.Transaction.Id == entry.Transaction.Id) Remove(entry.Person, entry.Name);
    }

    /// <summary>Leaves out the files that are being written.</summary>
    private static IEnumerable<string> ListFolder(string folder, string pattern) =>
        Directory.Exists(folder) ? FolderEntries.List(folder, pattern).Where(path => Path.GetFileName(path)[0] != '.') : [];

    private static void CreatePrivate(string folder)
    {
        if (Directory.Exists(folder)) return;
        if (Path.GetDirectoryName(folder) is { } parent) CreatePrivate(parent);
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
        else Directory.CreateDirectory(folder, OwnerOnly | UnixFileMode.UserExecute);
    }

    private string Locate(Did person) => Path.Combine(root, $"{person.Identifier}");

    private JournalEntry? Read(string path)
    {
        try
        {
            return JournalEntry.FromBytes(Path.GetFileName(path), RegularFile.Read(path, JournalEntry.MaxBytes));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is MalformedException or InvalidDataException)
        {
            onWarning($"{path} is damaged, so it is deleted: {e.Message}");
            File.Delete(path);
            return null;
        }
    }
}
