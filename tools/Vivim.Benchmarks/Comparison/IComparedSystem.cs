namespace Vivim.Benchmarks.Comparison;

/// <summary>A social network's servers, and their users. An account is a number from 0, and calls from its own address.</summary>
internal interface IComparedSystem : IAsyncDisposable
{
    /// <summary>All server processes, without their children.</summary>
    IReadOnlyList<int> Processes { get; }

    /// <summary>The most writes that the wide phases have in flight.</summary>
    int Width { get; }

    /// <summary>Registers an account, and gives it a profile.</summary>
    Task Register(int account);

    /// <summary>Has an account follow others and write posts, in any way that is quick. It is not measured.</summary>
    /// <returns>The posts.</returns>
    Task<IReadOnlyList<string>> Seed(int account, IReadOnlyList<int> followees, IReadOnlyList<string> texts);

    /// <summary>Returns once the post is durable.</summary>
    Task<string> Post(int account, string text);

    /// <summary>Returns once the like is durable.</summary>
    Task Like(int account, string post);

    /// <summary>Reads the texts of the first page of the home feed.</summary>
    Task<IReadOnlyList<string>> ReadHome(int account, int size);

    /// <summary>Reads a post's text, and whether the account likes it.</summary>
    Task<(string Text, bool IsLiked)> Read(int account, string post);

    /// <summary>Returns once the feeds show all that is acknowledged.</summary>
    Task Settle();

    /// <summary>Follows the seeding.</summary>
    Task Optimize() => Task.CompletedTask;

    /// <summary>The address of an account.</summary>
    static System.Net.IPAddress GetAddress(int account) => new([127, 1, (byte)(account / 250), (byte)((account % 250) + 1)]);
}
