using System.Data.Common;
using Vivim.Actors.Stores;
using Vivim.Extensions;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Extending;

/// <inheritdoc cref="IExtensionTables"/>
internal sealed class ExtensionTables(ExtensionSchema schema, TableStore store, IExtensionNode node) : IExtensionTables
{
    public Task<List<T>> Query<T>(string sql, Func<DbDataReader, T> read, params object?[] values) =>
        store.Read(reader => new Statements(reader).Query(sql, read, values), CancellationToken.None);

    public Task Write(Action<ISql> work, CancellationToken cancellation) => store.Write(
        sql =>
        {
            work(new Statements(sql));
            return true;
        },
        cancellation);

    public Extensions.Loop FollowPosts(string name, Action<ISql, PublicPost> handle) =>
        new(name, new PostFollower(new StoredCursor(this, schema, name), schema, node, handle).Step);

    public Extensions.Loop FollowEvents(string name, IReadOnlyList<LedgerEventType> types, Action<ISql, LedgerEvent> handle) =>
        new(name, new EventFollower(new StoredCursor(this, schema, name), node, types, handle).Step);

    private sealed class Statements(Sql inner) : ISql
    {
        public List<T> Query<T>(string sql, Func<DbDataReader, T> read, params object?[] values) =>
            inner.Query(sql, read, ReplaceNulls(values));

        public int Execute(string sql, params object?[] values) => inner.Execute(sql, ReplaceNulls(values));

        /// <summary>A lone null arrives in place of the array.</summary>
        private static object[] ReplaceNulls(object?[]? values) =>
            Array.ConvertAll(values ?? [null], value => value ?? DBNull.Value);
    }
}
