using System.Data.Common;
using Dapper;

namespace Vivim.Storage.Tables;

/// <summary>
/// Lets Dapper make an object of each row. The column <c>at_ms</c> fills the property or constructor parameter <c>AtMs</c>.
/// It emits code at its first use of a type, so hot paths, devices and the command line read their columns themselves.
/// </summary>
public static class RowMapping
{
    static RowMapping() => DefaultTypeMap.MatchNamesWithUnderscores = true;

    /// <inheritdoc cref="SqlDatabase.Query"/>
    public static List<T> QueryAs<T>(this Sql sql, string text, params object[] values)
    {
        Func<DbDataReader, T>? map = null;
        return sql.Query(text, row => (map ??= row.GetRowParser<T>())(row), values);
    }

    /// <inheritdoc cref="SqlDatabase.Query"/>
    public static List<T> QueryAs<T>(this SqlDatabase database, string text, params object[] values) =>
        database.Read(sql => sql.QueryAs<T>(text, values));
}
