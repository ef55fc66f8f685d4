using Google.Protobuf;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Keeps a key's copy of its person's blocks and other preferences, for an operator that is new or has lost them:
/// <c>.sync/KEY/preferences</c>. A failure only warns, since the copy is never what a command is for.
/// </summary>
internal sealed class PreferenceCopy(CommandContext context, SigningKey key)
{
    private const string FileName = "preferences";
    private const int MaxBytes = 4 << 20;

    private readonly FeedClient feeds = context.Client.Feeds(key);
    private readonly string folder = ReplicaFolder.PathOf(context, key.PublicKey);

    private string FilePath => Path.Combine(folder, FileName);

    /// <summary>Copies one preference that was just changed. The called operator need not be the person's own.</summary>
    public Task NoteAsync(V1.PreferenceKind kind, string name, CancellationToken cancellationToken) => TryAsync(async () =>
    {
        var listed = (await feeds.ListPreferenceChangesAsync(cancellationToken)).Preferences;
        Write([.. Read(FilePath).Where(one => KeyOf(one) != (kind, name)), .. listed.Where(one => KeyOf(one) == (kind, name))]);
    });

    /// <summary>
    /// Hands back the changes that the operator lacks, and copies its own. Call it only at the operator of the person's
    /// mailbox, since no other may learn whom they block.
    /// </summary>
    public Task SyncAsync(CancellationToken cancellationToken) => TryAsync(async () =>
    {
        var own = Read(FilePath);
        var answer = await feeds.ListPreferenceChangesAsync(cancellationToken);
        var listed = answer.Preferences.ToLookup(KeyOf);
        var lost = own.FindAll(one => listed[KeyOf(one)].All(other => other.ChangedMs < one.ChangedMs));
        if (lost.Count > 0)
        {
            await RestoreAsync(lost, cancellationToken);
            answer = await feeds.ListPreferenceChangesAsync(cancellationToken);
        }

        if (!answer.Preferences.SequenceEqual(own)) Write(answer.Preferences);
    });

    /// <summary>Adds the copy of a key that this one has replaced. Of two changes, the later one stays.</summary>
    public void Inherit(PublicKey former)
    {
        var inherited = Read(Path.Combine(ReplicaFolder.PathOf(context, former), FileName));
        if (inherited.Count == 0) return;
        Write(Read(FilePath).Concat(inherited).OrderByDescending(one => one.ChangedMs).DistinctBy(KeyOf));
    }

    /// <summary>Hands changes to the operator, and warns of each that it refuses. One without a time counts as new.</summary>
    public async Task RestoreAsync(IEnumerable<V1.Preference> changes, CancellationToken cancellationToken)
    {
        // Removals come first, since they make room.
        foreach (var change in changes.OrderBy(one => one.Value.Length)) await RestoreAsync(change, cancellationToken);
    }

    public static (V1.PreferenceKind, string) KeyOf(V1.Preference preference) => (preference.Kind, preference.Name);

    private async Task RestoreAsync(V1.Preference change, CancellationToken cancellationToken)
    {
        try
        {
            await feeds.RestorePreferenceAsync(change, cancellationToken);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.InvalidArgument.Name
            || e.Reason == ErrorReason.PreferencesLimited.Name)
        {
            context.Terminal.Warn($"this operator refuses your preference for {change.Name}: {e.Message}");
        }
    }

    private async Task TryAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception e) when (e is VivimException or IOException or UnauthorizedAccessException)
        {
            context.Terminal.Warn($"this device's copy of your blocks and preferences is not in sync: {e.Message}");
        }
    }

    private List<V1.Preference> Read(string path)
    {
        if (!File.Exists(path)) return [];
        try
        {
            return [.. V1.ListPreferencesResponse.Parser.ParseFrom(RegularFile.Read(path, MaxBytes)).Preferences];
        }
        catch (InvalidProtocolBufferException)
        {
            context.Terminal.Warn($"{path} is damaged, so it is copied from your operator again");
            File.Delete(path);
            return [];
        }
    }

    private void Write(IEnumerable<V1.Preference> preferences)
    {
        AccountFolder.CreatePrivate(context.Keys.Folder, Path.GetDirectoryName(folder)!, folder);
        var next = $"{FilePath}.{Guid.NewGuid():n}";
        var bytes = new V1.ListPreferencesResponse { Preferences = { preferences } }.ToByteArray();
        DurableFile.Create(next, bytes, KeyStore.OwnerOnly);
        File.Move(next, FilePath, overwrite: true);
    }
}
