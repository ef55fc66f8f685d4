using System.Data;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Tables;

/// <summary>The other person of a friendship or of an open request.</summary>
internal sealed record Friend(Did Person, EventCursor Since);

/// <summary>The projection of profiles and friendships. Applying a fact again changes nothing.</summary>
internal static class PeopleTables
{
    /// <summary>A profile's cursor is only its key in <see cref="TextTables"/>. A friendship has a row per side.</summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS profile (
          cursor INTEGER PRIMARY KEY, person INTEGER NOT NULL UNIQUE, height INTEGER NOT NULL, record BLOB NOT NULL);
        CREATE INDEX IF NOT EXISTS profile_by_height ON profile (height);
        CREATE TABLE IF NOT EXISTS friendship (
          person INTEGER, other INTEGER, state INTEGER NOT NULL, cursor INTEGER NOT NULL, PRIMARY KEY (person, other))
          WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS friendship_by_cursor ON friendship (person, state, cursor);
        CREATE TABLE backfill (name TEXT PRIMARY KEY);
        INSERT INTO backfill (name) VALUES ('people');
        """;

    /// <summary>Whether the tables have started from a copy of the state. In a file written by 0.1 they have not.</summary>
    public static bool AreFilled(FeedConnection feeds) =>
        feeds.Query("SELECT 1 FROM backfill WHERE name = 'people'", static _ => true).Count == 0;

    /// <summary>Records that the tables need no backfill.</summary>
    public static void MarkFilled(FeedConnection feeds) => feeds.Execute("DELETE FROM backfill WHERE name = 'people'");

    /// <summary>Empties the tables before a copy of the whole state, which also fills them.</summary>
    public static void Clear(FeedConnection feeds)
    {
        feeds.Changes.MarkAll();
        feeds.Execute("DELETE FROM profile");
        feeds.Execute("DELETE FROM profile_file");
        feeds.Execute("DELETE FROM friendship");
        MarkFilled(feeds);
    }

    /// <summary>Applies a profile or a friendship, and ignores other facts.</summary>
    public static void Apply(FeedConnection feeds, SocialFact fact)
    {
        switch (fact)
        {
            case SocialFact.Profile profile:
                PutProfile(feeds, profile);
                break;
            case SocialFact.Friendship friendship:
                PutFriendship(feeds, friendship);
                break;
        }
    }

    /// <summary>Writes both sides of a friendship, and returns whether a row has changed.</summary>
    public static bool PutFriendship(FeedConnection feeds, SocialFact.Friendship friendship) =>
        PutSide(feeds, friendship.One, friendship.Other, friendship.Record)
        + PutSide(feeds, friendship.Other, friendship.One, friendship.Record) > 0;

    /// <summary>Reads profiles in order. One is empty if the person is unknown, or it is taken down.</summary>
    public static List<ProfileView> ReadProfiles(FeedConnection feeds, IReadOnlyList<Did> persons) =>
        ReadStoredProfiles(feeds, persons).ConvertAll(profile => Censor(profile, feeds.Takedowns.Current));

    /// <summary>As <see cref="ReadProfiles"/>, from the cache alone. Null unless it has them all.</summary>
    public static List<ProfileView>? FindCachedProfiles(ViewCache views, TakedownList takedowns, IReadOnlyList<Did> persons)
    {
        var found = persons.Select(views.FindProfile).OfType<ProfileView>().ToList();
        return found.Count == persons.Count ? found.ConvertAll(profile => Censor(profile, takedowns)) : null;
    }

    /// <summary>Reads a profile, even if it is taken down.</summary>
    public static ProfileView ReadStoredProfile(FeedConnection feeds, Did person) => ReadStoredProfiles(feeds, [person])[0];

    /// <summary>Finds the present profile of a person by their name in the tables.</summary>
    public static Revision? FindProfile(FeedConnection feeds, long person) =>
        feeds.Query("SELECT record FROM profile WHERE person = $0", row => Revision.FromBytes((byte[])row[0]), person).SingleOrDefault();

    /// <summary>Lists a person's friendships of one state, newest first.</summary>
    public static List<Friend> ListFriends(FeedConnection feeds, Did person, FriendState state, FeedRange range) =>
        feeds.Query(
            $"""
            SELECT hash, cursor FROM friendship CROSS JOIN name ON id = other
            WHERE person = $0 AND state = $1 AND cursor < $2 AND other NOT IN {DeletionTable.Persons}
            ORDER BY cursor DESC LIMIT $3
            """,
            row => new Friend(
                new Did(DidMethod.Vivim, new Hash256((byte[])row["hash"])),
                FeedConnection.CursorOf(row.GetInt64("cursor"))),
            feeds.Find(person.Identifier), (int)state, FeedConnection.NumberOf(range.Before), range.Limit);

    private static ProfileView CreateEmpty(Did person) => new(person, null, null, IsPending: false);

    private static ProfileView Censor(ProfileView profile, TakedownList takedowns) =>
        profile.Revision is { } revision && takedowns.FindReason(null, profile.Person, revision.Files.Document) is not null
            ? CreateEmpty(profile.Person)
            : profile;

    private static List<ProfileView> ReadStoredProfiles(FeedConnection feeds, IReadOnlyList<Did> persons)
    {
        var profiles = persons.Select(person => feeds.Views?.FindProfile(person)).ToList();
        var uncached = Enumerable.Range(0, persons.Count).Where(i => profiles[i] is null).ToList();
        if (uncached.Count == 0) return profiles!;

        var stored = feeds.Query(
            $"""
            SELECT wanted.key, record, document.bytes, missing.cursor IS NOT NULL AND missing.problem IS NULL AS is_pending,
              name.id IN {DeletionTable.Persons} AS is_deleted
            FROM json_each($0) wanted CROSS JOIN name ON hash = unhex(wanted.value) LEFT JOIN profile ON person = name.id
              LEFT JOIN document USING (cursor) LEFT JOIN missing USING (cursor)
            """,
            row => ReadProfile(persons[uncached[row.GetInt32("key")]], row),
            JsonSerializer.Serialize(uncached.Select(i => $"{persons[i].Identifier}")));
        foreach (var i in uncached)
        {
            var profile = stored.Find(one => one.Person == persons[i]) ?? CreateEmpty(persons[i]);
            // Changes are marked by a person's did:vivim alone.
            if (!profile.IsPending && profile.Person.Method == DidMethod.Vivim) feeds.Views?.AddProfile(profile, feeds.ViewVersion);
            profiles[i] = profile;
        }

        return profiles!;
    }

    private static ProfileView ReadProfile(Did person, SqliteDataReader row)
    {
        if (row.GetBoolean("is_deleted")) return CreateEmpty(person) with { IsDeleted = true };
        if (row["record"] is not byte[] record) return CreateEmpty(person);
        var document = row["bytes"] is byte[] bytes ? Document.FromBytes(bytes, DocumentKind.Profile) : null;
        return new ProfileView(person, Revision.FromBytes(record), document, IsPending: row.GetBoolean("is_pending"));
    }

    private static void PutProfile(FeedConnection feeds, SocialFact.Profile profile)
    {
        var person = feeds.Name(profile.Person);
        var record = profile.Record.ToBytes();
        var former = FindProfile(feeds, person);
        if (former is not null && former.ToBytes().AsSpan().SequenceEqual(record)) return;

        if (former is not null) WithdrawnFiles.AddProfile(feeds, person, former.Files);
        WithdrawnFiles.RemoveProfile(feeds, person, profile.Record.Files);
        var key = TextTables.FirstProfileKey + person;
        TextTables.Replace(feeds, key, isWanted: true);
        feeds.Takedowns.MarkChanged(profile.Person.Identifier);
        ProfileFileTable.Replace(feeds, person, profile.Record);
        feeds.Execute(
            "REPLACE INTO profile (cursor, person, height, record) VALUES ($0, $1, $2, $3)",
            key,
            person,
            (long)profile.Record.Height,
            record);
    }

    private static int PutSide(FeedConnection feeds, Did person, Did other, FriendshipRecord? record)
    {
        if (record is null)
        {
            return feeds.Execute(
                "DELETE FROM friendship WHERE person = $0 AND other = $1", feeds.Name(person), feeds.Name(other));
        }

        var request = record.Requester == person ? FriendState.Outgoing : FriendState.Incoming;
        var state = record.IsAccepted ? FriendState.Friends : request;
        return feeds.Execute(
            """
            INSERT INTO friendship (person, other, state, cursor) VALUES ($0, $1, $2, $3)
            ON CONFLICT DO UPDATE SET state = $2, cursor = $3 WHERE state <> $2 OR cursor <> $3
            """,
            feeds.Name(person), feeds.Name(other), (int)state, FeedConnection.NumberOf(record.Since));
    }
}
