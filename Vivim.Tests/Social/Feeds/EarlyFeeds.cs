namespace Vivim.Tests.Social.Feeds;

/// <summary>Turns a present feeds.db into one of an earlier release.</summary>
internal static class EarlyFeeds
{
    /// <summary>Takes back the counters, tags and blocks. A test then takes back what else its release lacks.</summary>
    public const string WithoutCounters = """
        CREATE TABLE reaction (post INTEGER, person INTEGER, emoji TEXT NOT NULL, PRIMARY KEY (post, person)) WITHOUT ROWID;
        INSERT INTO reaction SELECT post, person, emoji FROM response WHERE source = 0;
        DROP TABLE response; DROP TABLE tally; DROP TABLE post_tag; DROP TABLE block;
        DROP INDEX label_by_labeler; DROP INDEX notification_of_mention;
        ALTER TABLE post DROP COLUMN is_repost;
        """;
}
