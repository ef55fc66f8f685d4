using System.Data;
using Vivim.Protocol.State;

namespace Vivim.Social.Tables;

/// <summary>Finds profiles by their pictures.</summary>
internal static class ProfileFileTable
{
    /// <summary><see cref="Backfill"/> adds the profiles written by 0.1, which SQL cannot decode.</summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS profile_file (person INTEGER, cid BLOB, PRIMARY KEY (person, cid)) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS profile_by_file ON profile_file (cid);
        REPLACE INTO backfill (name) VALUES ('profile-files');
        """;

    public static void Replace(FeedConnection feeds, long person, Revision profile)
    {
        feeds.Execute("DELETE FROM profile_file WHERE person = $0", person);
        foreach (var file in profile.Files.Attachments)
        {
            feeds.Execute("REPLACE INTO profile_file (person, cid) VALUES ($0, $1)", person, file.ToBytes());
        }
    }

    /// <returns>The number of profiles that it has indexed.</returns>
    public static int Backfill(FeedConnection feeds)
    {
        if (feeds.Execute("DELETE FROM backfill WHERE name = 'profile-files'") == 0) return 0;
        var profiles = feeds.Query(
            "SELECT person, record FROM profile", row => (Person: row.GetInt64("person"), Record: (byte[])row["record"]));
        foreach (var (person, record) in profiles) Replace(feeds, person, Revision.FromBytes(record));
        return profiles.Count;
    }
}
