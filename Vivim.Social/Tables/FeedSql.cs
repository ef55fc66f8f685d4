namespace Vivim.Social.Tables;

/// <summary>
/// The conditions by which feeds, counts and notifications hide the same things. The first five parameters of a statement
/// that uses them are those of <see cref="FilterValues"/>. They test for an empty array first, because each use of one
/// builds a temporary index.
/// </summary>
internal static class FeedSql
{
    public const string Muted = "(SELECT value FROM json_each($0))", Blocked = "(SELECT value FROM json_each($1))";
    public const string Labelers = "(SELECT value FROM json_each($2))", Passed = "(SELECT value FROM json_each($3))";
    public const string Reader = "$4";

    /// <summary>Whether the repost <c>p</c> is its author's first of that post. Empty quotes let a person make more.</summary>
    private const string IsCounted = "EXISTS (SELECT 1 FROM response WHERE post = p.quote AND person = p.author AND source = p.id)";

    /// <summary>What a list shows of the post <c>p</c>. It leaves out a hidden reply, except for its author.</summary>
    public static readonly string PostIsListed =
        $"{IsPostSeen("p")} AND (p.author = {Reader} OR NOT {IsHidden("p")}) AND {HasNoMutedWord("p")} "
        + $"AND (NOT p.is_repost OR ({IsCounted} AND {HasOriginal($"NOT o.is_deleted AND {HasNoMutedWord("o")}")}))";

    /// <summary>What the reader has asked for by its id. The thread's author gets a hidden reply too, to show it again.</summary>
    public static readonly string PostIsOpened =
        $"{IsPostSeen("p")} AND (NOT {IsHidden("p")} OR {Reader} IN (p.author, {ThreadAuthorOf("p")})) "
        + $"AND (NOT p.is_repost OR p.is_deleted OR {HasOriginal("1")})";

    /// <param name="post">The alias of a row of <c>post</c>, as in the methods below.</param>
    public static string IsPostSeen(string post) =>
        $"{IsPersonSeen($"{post}.author")} AND {HasNoLabel($"{post}.id")} "
        + $"AND {TakedownSql.Allows($"{post}.id")} AND {TakedownSql.AllowsText($"{post}.cursor")} "
        + $"AND ($1 = '[]' OR {post}.author = {Reader} "
        + $"OR ({post}.parent_author NOT IN {Blocked} AND {post}.quote_author NOT IN {Blocked}))";

    /// <summary>Whether its thread's author has hidden a reply, or blocks the reply's author.</summary>
    public static string IsHidden(string post) =>
        $"({post}.parent > 0 AND ({post}.id IN (SELECT post FROM hidden_reply) "
        + $"OR {BlockTable.Blocks(ThreadAuthorOf(post), $"{post}.author")}))";

    /// <summary>A quoted post's words count too.</summary>
    public static string HasNoMutedWord(string post) =>
        $"CASE WHEN mutes_words() AND {post}.author <> {Reader} THEN NOT EXISTS (SELECT 1 FROM document d "
        + $"WHERE d.cursor IN ({post}.cursor, (SELECT q.cursor FROM post q WHERE q.id = {post}.quote)) AND has_muted_word(d.bytes)) "
        + "ELSE 1 END";

    /// <param name="person">A column with the number of a person.</param>
    public static string IsPersonSeen(string person) =>
        $"($0 = '[]' OR {person} NOT IN {Muted}) AND {HasNoLabel(person)} AND {TakedownSql.Allows(person)} "
        + $"AND {person} NOT IN {DeletionTable.Persons}";

    private static string HasOriginal(string condition) =>
        $"EXISTS (SELECT 1 FROM post o WHERE o.id = p.quote AND NOT o.is_repost AND {IsPostSeen("o")} "
        + $"AND NOT {IsHidden("o")} AND {condition})";

    private static string ThreadAuthorOf(string post) => $"(SELECT first.author FROM post first WHERE first.id = {post}.thread)";

    private static string HasNoLabel(string target) =>
        "($2 = '[]' OR NOT EXISTS ("
        + $"SELECT 1 FROM label l WHERE l.target = {target} AND l.labeler IN {Labelers} AND l.value NOT IN {Passed}))";
}

/// <summary>The parameters of <see cref="FeedSql"/>. Each text is a JSON array, and persons are numbers of the table of names.</summary>
/// <param name="Reader">0 for a visitor.</param>
internal sealed record FilterValues(string Muted, string Blocked, string Labelers, string Passed, long Reader)
{
    public const string None = "[]";

    /// <summary>Puts these before a statement's own values.</summary>
    public object[] With(params object[] values) => [Muted, Blocked, Labelers, Passed, Reader, .. values];
}
