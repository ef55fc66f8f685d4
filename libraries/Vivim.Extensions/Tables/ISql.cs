using System.Data.Common;

namespace Vivim.Extensions;

/// <summary>Runs statements within one transaction.</summary>
public interface ISql
{
    /// <summary>Reads rows.</summary>
    /// <param name="values">The values of the parameters <c>@p0</c>, <c>@p1</c> and so on.</param>
    List<T> Query<T>(string sql, Func<DbDataReader, T> read, params object?[] values);

    /// <summary>Runs a statement, and returns the number of changed rows.</summary>
    /// <param name="values">The values of the parameters <c>@p0</c>, <c>@p1</c> and so on.</param>
    int Execute(string sql, params object?[] values);
}
