using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Devices.Store;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>A real device with its store, which can be reopened, copied and rolled back.</summary>
internal sealed class HistoryDevice(string name, HistoryPerson person, string path) : IDisposable
{
    private DeviceStore? observer;

    public HistoryPerson Person => person;

    public DeviceOptions Options { get; set; } = null!;

    public SigningKey Key => Options.Key;

    public HistoryConnection Connection => (HistoryConnection)Options.Service;

    public MessageDevice Device { get; private set; } = null!;

    public bool HasCopy => File.Exists(path + ".copy");

    /// <summary>The ids of the messages that it has taken for sending, and not lost in a rollback.</summary>
    public HashSet<string> Promised { get; } = [];

    public async Task Open()
    {
        Dispose();
        Device = await MessageDevice.OpenAsync(Options, path, default);
        observer = await DeviceStore.OpenAsync(path, default);
    }

    public Task Copy() => ReplaceFile(path, path + ".copy");

    public Task RollBack()
    {
        Promised.Clear();
        return ReplaceFile(path + ".copy", path);
    }

    /// <summary>Leaves the store as 0.1 has written it, which kept no journal.</summary>
    public Task DropJournal()
    {
        observer!.Stage(sql => sql.Execute("DELETE FROM journal"));
        foreach (var id in observer.ListCircles())
        {
            var state = observer.ReadCircle(id);
            state.ClearJournalSince();
            var conversation = observer.Read(
                sql => sql.Query("SELECT conversation FROM circle WHERE id = @p0", row => row.GetString(0), id));
            observer.StageCircle(id, conversation.Single(), state);
        }

        observer.Commit();
        return Open();
    }

    /// <summary>Returns the event in the entry that the device is appending, which the model cannot decrypt.</summary>
    public ReceivedEvent? PeekPending(string circle, SignedEntry entry) => observer!.ReadCircle(circle).Pending is { } pending
        ? pending.Following.Prepend(pending).FirstOrDefault(one => one.Request.Entry.Body == entry.Body)?.Event
        : null;

    /// <summary>Whether it holds an event. Changes are not listed to users.</summary>
    public bool Holds(string id) => observer!.Read(sql => EventTable.Find(sql, id)) is { Stage: not EventStage.Outbox };

    /// <summary>Lists all that a user could see, also in requests.</summary>
    public List<SocialMessage> List(IEnumerable<string> conversations) =>
        [.. conversations.SelectMany(one => Device.History.List(new() { Conversation = one })).DistinctBy(one => one.Id)];

    /// <summary>Finds a circle by its id, or by one that it has had.</summary>
    public KnownCircle? FindCircle(string id) =>
        Device.History.ListCircles().SingleOrDefault(one => one.Roster.Circle == id || one.FormerIds.Contains(id));

    public override string ToString() => name;

    /// <summary>Whether it knows of a leaving or a removal that no admin has seen, and so refuses that person.</summary>
    public bool Excludes(HistoryPerson other, string circle) => FindCircle(circle)?.Excluded.Contains(other.Id) == true;

    public void Dispose()
    {
        Device?.Dispose();
        observer?.Dispose();
    }

    private Task ReplaceFile(string from, string to)
    {
        Dispose();
        File.Copy(from, to, overwrite: true);
        return Open();
    }
}
