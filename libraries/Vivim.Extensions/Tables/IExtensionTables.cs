using System.Data.Common;
using Vivim.Protocol.Transactions;

namespace Vivim.Extensions;

/// <summary>An extension's tables: in SQLite on a lone node, in PostgreSQL in a cluster, and in the backups.</summary>
public interface IExtensionTables
{
    /// <inheritdoc cref="ISql.Query"/>
    Task<List<T>> Query<T>(string sql, Func<DbDataReader, T> read, params object?[] values);

    /// <summary>Runs a transaction, which commits unless the work throws.</summary>
    Task Write(Action<ISql> work, CancellationToken cancellation);

    /// <summary>
    /// Creates a loop that hands over each public post once, from the oldest on. The handler's writes commit together with
    /// the loop's cursor, so no crash repeats or skips a post. A post whose text has not arrived comes later.
    /// </summary>
    /// <param name="name">Names the loop and its cursor. Under a new name, it begins again.</param>
    /// <param name="handle">Must do nothing but use the transaction, which may be rolled back.</param>
    Loop FollowPosts(string name, Action<ISql, PublicPost> handle);

    /// <summary>As <see cref="FollowPosts"/>, for the chain's events in their order.</summary>
    /// <param name="types">The wanted types, or none for all.</param>
    Loop FollowEvents(string name, IReadOnlyList<LedgerEventType> types, Action<ISql, LedgerEvent> handle);
}
