using Google.Protobuf;
using Vivim.Actors.Parts;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;

namespace Vivim.Agents.Ai.Budgets;

/// <summary>
/// The furthest state of each key that this node has seen, kept in a file of its own.
/// If somebody restores an older database, these marks reveal it. Thread-safe.
/// </summary>
internal sealed class KeyWitness(string path)
{
    public const string FileName = "ai-marks";

    private const int MaxFileBytes = 4 << 20;

    private readonly Lock gate = new();
    private readonly Lock saving = new();
    private readonly KeyMarks marks = Read(path);
    private long changes;
    private long savedChanges;

    /// <summary>A key that this node has never seen has an empty mark.</summary>
    public KeyMark MarkOf(string key)
    {
        lock (gate) return marks.Keys.GetValueOrDefault(key) ?? new KeyMark();
    }

    /// <summary>Takes note of a durable record, unless this node has seen a later one.</summary>
    public void See(KeyRecord record)
    {
        lock (gate)
        {
            var seen = MarkOf(record.Key.Name);
            if (record.IsBehind(seen) || record.Version == seen.Version) return;
            marks.Keys[record.Key.Name] = record.Mark();
            changes++;
        }
    }

    /// <summary>Makes the marks durable. If it throws, the next call tries again. Blocks its thread.</summary>
    public void Save()
    {
        lock (saving)
        {
            byte[] bytes;
            long included;
            lock (gate)
            {
                if (changes == savedChanges) return;
                bytes = marks.ToByteArray();
                included = changes;
            }

            var next = $"{path}.new";
            File.Delete(next);
            DurableFile.Create(next, bytes, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            File.Move(next, path, overwrite: true);
            DurableFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
            savedChanges = included;
        }
    }

    private static KeyMarks Read(string path)
    {
        try
        {
            return File.Exists(path) ? KeyMarks.Parser.ParseFrom(RegularFile.Read(path, MaxFileBytes)) : new KeyMarks();
        }
        catch (InvalidProtocolBufferException)
        {
            throw new StartException($"{path} is damaged: remove it if you are sure that nobody has restored an older database");
        }
    }
}
