using System.Runtime.InteropServices;
using System.Text;

namespace Vivim.Tests;

internal static class NamedPipe
{
    /// <summary>Makes a pipe that has no writer, and returns its path.</summary>
    public static string Create(string path)
    {
        Assert.Equal(0, MakeFifo(Encoding.UTF8.GetBytes(path + '\0'), UnixFileMode.UserRead | UnixFileMode.UserWrite));
        return path;
    }

    [DllImport("libc", EntryPoint = "mkfifo")]
    private static extern int MakeFifo(byte[] path, UnixFileMode mode);
}
