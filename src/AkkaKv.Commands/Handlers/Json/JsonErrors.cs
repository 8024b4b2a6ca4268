using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>The errors of the JSON commands. Those that RedisJSON also has match its text exactly, with or without an error prefix.</summary>
internal static class JsonErrors
{
    public const string WrongKeyType = "Existing key has wrong Redis type";
    public const string NoSuchKey = "ERR could not perform this operation on a key that doesn't exist";
    public const string NoSuchPath = "ERR Path does not exist";
    public const string NoArray = NoSuchPath + " or not an array";
    public const string NoObject = NoSuchPath + " or not an object";
    public const string NoString = NoSuchPath + " or not a string";
    public const string NoBoolean = NoSuchPath + " or not a bool";
    public const string NoNumber = NoSuchPath + " or does not contains a number";
    public const string ExpectedArray = Expected + "array";
    public const string ExpectedObject = Expected + "object";
    public const string ExpectedString = Expected + "string";
    public const string NoParent = "ERR a path leads into a value that is missing or not an object; nothing was set";
    public const string NotAtRoot = "ERR new objects must be created at the root";
    public const string NotDefinite = "Err wrong static path";
    public const string NoSuchElement = "ERR array index out of range";
    public const string IndexOutOfBounds = "ERR index out of bounds";
    public const string NotAnInteger = "Couldn't parse as integer";
    public const string NotANumber = "bad input number";
    public const string NotFinite = "result is not a number";
    public const string Overflow = "ERR numeric overflow";
    public const string WrongValueFormat = "ERR wrong format";
    public const string WrongReplyFormat = "ERR wrong reply format";
    public const string FormatNeedsResp3 = "ERR FORMAT argument is not supported on RESP2";
    public const string FormatNeedsJsonPath = "Legacy paths are supported only with FORMAT STRINGS";
    public const string WrongPrecision = "ERR invalid FPHA type";
    public const string TooDeep = "ERR " + JsonLimits.TooDeep;
    public const string TooLarge = "ERR " + JsonLimits.TooLarge;
    public const string ReplyTooLarge = "ERR the reply is too large for a document of this size";

    private const string Expected = "WRONGTYPE wrong type of path value - expected ";

    public static string Of(JsonPathFailure failure) => failure switch
    {
        JsonPathFailure.TooManyMatches => "ERR the path has too many matches for a document of this size",
        JsonPathFailure.PatternTooLarge => "ERR the regular expression is too large",
        _ => "ERR the path takes too many steps for a document of this size",
    };
}
