namespace Vivim.Mls;

/// <summary>
/// The input is malformed, fails validation or uses a feature that is not supported. The operation changed nothing.
/// </summary>
public sealed class MlsException : Exception
{
    /// <summary>Creates an exception whose message says what is wrong with the input.</summary>
    public MlsException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    internal static MlsException Unsupported(string feature) => new($"not supported: {feature}");
}
