using System.Data.Common;

namespace Vivim.Storage.Tables;

/// <summary>SQLite or PostgreSQL, for tables whose statements both understand. Thread-safe. Every call blocks its thread.</summary>
public abstract class SqlDatabase : IDisposable
{
    public abstract void Dispose();

    /// <summary>Reads rows. Parameters are named <c>@p0</c>, <c>@p1</c> and so on.</summary>
    /// <remarks>Read each of several columns by its name. An expression needs an alias in lower case for that.</remarks>
    public List<T> Query<T>(string text, Func<DbDataReader, T> read, params object[] values) =>
        Use(connection => new Sql(connection, null) { Compiled = Compiled }.Query(text, read, values));

    /// <summary>Runs several queries on one connection. Each may see a later moment.</summary>
    public T Read<T>(Func<Sql, T> read) => Use(connection => read(new Sql(connection, null) { Compiled = Compiled }));

    /// <summary>Runs a statement, and returns the number of changed rows.</summary>
    public virtual int Execute(string text, params object[] values) =>
        Use(connection => new Sql(connection, null) { Compiled = Compiled }.Execute(text, values));

    /// <summary>Commits all of the work durably, or none of it if it throws.</summary>
    public void Transact(Action<Sql> work) => Use(connection =>
    {
        using var transaction = connection.BeginTransaction();
        work(new Sql(connection, transaction) { Compiled = Compiled });
        transaction.Commit();
        return true;
    });

    /// <summary>The compiled statements, if there is only one connection.</summary>
    private protected virtual StatementCache? Compiled => null;

    internal abstract T Use<T>(Func<DbConnection, T> work);

    /// <summary>Begins a transaction whose reads all see one moment.</summary>
    internal abstract DbTransaction BeginSnapshot(DbConnection connection);

    /// <summary>Removes the copies of deleted rows that the database still keeps, as far as a client can.</summary>
    public void Purge() => TryPurge();

    /// <summary>As <see cref="Purge"/>. Returns false if copies stay, because a reader still needs them.</summary>
    public virtual bool TryPurge() => true;

    /// <summary>Makes other transactions that exclude the same name wait until this one ends.</summary>
    public abstract void Exclude(Sql transaction, string name);
}

/// <summary>Runs statements on one connection.</summary>
public sealed class Sql(DbConnection connection, DbTransaction? transaction)
{
    /// <summary>Where the connection keeps its compiled statements, or null.</summary>
    internal StatementCache? Compiled { get; init; }

    /// <inheritdoc cref="SqlDatabase.Query"/>
    public List<T> Query<T>(string text, Func<DbDataReader, T> read, params object[] values) => Run(text, values, command =>
    {
        using var rows = command.ExecuteReader();
        var found = new List<T>();
        while (rows.Read()) found.Add(read(rows));
        return found;
    });

    /// <summary>Reads the first column of the first row.</summary>
    public long Number(string text, params object[] values) => Query(text, row => row.GetInt64(0), values)[0];

    /// <inheritdoc cref="SqlDatabase.Execute"/>
    public int Execute(string text, params object[] values) => Run(text, values, static command => command.ExecuteNonQuery());

    /// <summary>
    /// Runs one statement for each row of values, and compiles it only once. Its text must be a constant.
    /// </summary>
    /// <returns>The number of changed rows.</returns>
    public int ExecuteEach(string text, IEnumerable<object[]> rows)
    {
        if (rows.ToList() is not [var first, ..] all) return 0;
        return Run(Compiled, text, first, command => all.Sum(values =>
        {
            Bind(command, values);
            return command.ExecuteNonQuery();
        }));
    }

    /// <summary>Creates a command for rows that are too many to hold at once. The caller disposes of it.</summary>
    internal DbCommand CreateCommand(string text, params object[] values)
    {
        var command = connection.CreateCommand();
        Prepare(command, text, values);
        return command;
    }

    private static void Bind(DbCommand command, object[] values)
    {
        for (var i = 0; i < values.Length; i++) command.Parameters[i].Value = values[i];
    }

    /// <summary>A text without parameters is not kept: it may be a PRAGMA, which takes effect when it is compiled.</summary>
    private T Run<T>(string text, object[] values, Func<DbCommand, T> run) => Run(values.Length > 0 ? Compiled : null, text, values, run);

    private T Run<T>(StatementCache? cache, string text, object[] values, Func<DbCommand, T> run)
    {
        var command = cache?.Take(text) ?? connection.CreateCommand();
        var isKept = false;
        try
        {
            Prepare(command, text, values);
            var result = run(command);
            isKept = cache is not null;
            cache?.Return(command);
            return result;
        }
        finally
        {
            if (!isKept) command.Dispose();
        }
    }

    private void Prepare(DbCommand command, string text, object[] values)
    {
        if (command.CommandText != text) command.CommandText = text;
        if (transaction is not null || Compiled is not null) command.Transaction = transaction;
        while (command.Parameters.Count < values.Length)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = $"@p{command.Parameters.Count}";
            command.Parameters.Add(parameter);
        }

        Bind(command, values);
    }
}
